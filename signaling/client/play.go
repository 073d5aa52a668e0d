package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"hubbub/internal/keylink"
	"hubbub/signaling/client/opusfile"
)

const (
	frameTime = 20 * time.Millisecond
	// musicLevel is the level of speech, so that other speakers do not take a file's slot.
	musicLevel = 20
	// maxLag is how far playback catches up after a stall. After a longer one it continues from there.
	maxLag = 200 * time.Millisecond
	// leadIn protects the first packet: the server installs its SRTP keys only after it has sent the
	// end of the DTLS handshake, and drops what arrives before.
	leadIn = 50 * time.Millisecond
	// playoutDelay lets the last packet reach the listeners. Without it a following leave, which goes
	// by TCP, can overtake that packet.
	playoutDelay = 250 * time.Millisecond
	// leaveTimeout limits the wait for the response to leave.
	leaveTimeout = 5 * time.Second
	// suggestedBitrate, in kbit/s, fits a room with the default quality.
	suggestedBitrate = 96
)

// ErrUnplayable is wrapped by the errors of [Media.Play] and [Client.PlayIn] that converting the file
// fixes. Their text has the FFmpeg command.
var ErrUnplayable = errors.New("cannot play this file")

func unplayable(reason error, bitrate int) error {
	return fmt.Errorf("%w: %w; convert it with: ffmpeg -i INPUT -vn -ac 2 -c:a libopus -b:a %dk OUTPUT.opus",
		ErrUnplayable, reason, bitrate)
}

// fileError adds the conversion command to errors about a file's content.
func fileError(err error) error {
	if _, is := errors.AsType[opusfile.FormatError](err); is {
		return unplayable(err, suggestedBitrate)
	}
	return err
}

// Play sends a mono or stereo Ogg Opus file in real time, and returns when it has been heard or ctx
// ends. Set MediaConfig.Music for music. Playback pauses while the media connection is interrupted.
// To play several files without a gap, pass an [io.MultiReader].
//
// The error wraps [ErrUnplayable] if listeners would get noise, silence or gaps: for surround sound,
// a large output gain, another codec, a damaged file, or a bitrate above the room's cap. The server
// reports the last after a few seconds, on the Client that [Media.Join] was called with.
func (m *Media) Play(ctx context.Context, file io.Reader) error {
	if m.mic == nil {
		return errNoMicrophone
	}
	packets, err := opusfile.NewReader(file)
	if err != nil {
		return fileError(err)
	}
	return m.play(ctx, packets)
}

func (m *Media) play(ctx context.Context, packets *opusfile.Reader) error {
	if _, err := m.awaitActive(ctx); err != nil {
		return err
	}
	if err := m.awaitServer(ctx, leadIn); err != nil {
		return err
	}
	earlier := m.lastBitrateCap()
	var previous *Media // sent the last packet
	due := time.Now()
	for {
		packet, err := packets.Next()
		if errors.Is(err, io.EOF) {
			return m.awaitPlayout(ctx, due)
		}
		if err != nil {
			return fileError(err)
		}
		if err := sleep(ctx, time.Until(due)); err != nil {
			return err
		}
		active, err := m.awaitActive(ctx)
		if err != nil {
			return err
		}
		if capped := m.lastBitrateCap(); capped != earlier {
			return unplayable(fmt.Errorf("its bitrate is above the room's cap of %d kbit/s", capped.Most),
				min(capped.Most, suggestedBitrate))
		}
		frame := Frame{Payload: packet.Payload, Level: musicLevel, Voice: true, Marker: active != previous}
		if lag := time.Since(due); lag > maxLag {
			active.mic.pause(lag)
			due, frame.Marker = due.Add(lag), true
		}
		if err := active.sendAudio(frame); m.isFatal(err) {
			return err
		}
		active.mic.pause(packet.Duration - frameTime)
		previous, due = active, due.Add(packet.Duration)
	}
}

// awaitPlayout waits until listeners have heard audio that ends at end. The delay starts after a round
// trip, because a stalled server has not forwarded the last packet yet.
func (m *Media) awaitPlayout(ctx context.Context, end time.Time) error {
	if err := sleep(ctx, time.Until(end)); err != nil {
		return err
	}
	err := m.awaitServer(ctx, playoutDelay)
	m.Pause(time.Since(end))
	return err
}

// awaitServer waits for a round trip to the server, and then for delay.
func (m *Media) awaitServer(ctx context.Context, delay time.Duration) error {
	if c := m.state().client; c != nil {
		pinging, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, _ = c.Ping(pinging) // audio flows without the WebSocket too
	}
	return sleep(ctx, delay)
}

// lastBitrateCap returns the latest sound_thinned event of the Client that m joined with, or nil.
func (m *Media) lastBitrateCap() *ThinnedEvent {
	if c := m.state().client; c != nil {
		return c.bitrateCap.Load()
	}
	return nil
}

// PlayIn joins a room, plays a file as [Media.Play] does, and leaves. It fails if the room would not
// hear this client. With the Client of [RunBot], playback continues across reconnects and moves.
//
// room is a name, or the link of an end-to-end encrypted room. If the client is in the encrypted room of
// that name, its key is used.
func (c *Client) PlayIn(ctx context.Context, room string, file io.Reader) error {
	encryption := c.encryption()
	if link, _ := keylink.Parse(room); link.Encrypted {
		if link.Room == "" {
			return errors.New("the link has a key, but names no room")
		}
		var err error
		if encryption, err = NewEncryption(link.Room, link.Key); err != nil {
			return err
		}
	} else if encryption == nil || encryption.room != room {
		return c.playIn(ctx, JoinParams{Room: room}, file)
	}
	return c.PlayEncrypted(ctx, encryption, file)
}

// PlayEncrypted is [Client.PlayIn] for the room of an Encryption, which has the new key afterwards if a host has
// changed it meanwhile.
func (c *Client) PlayEncrypted(ctx context.Context, e *Encryption, file io.Reader) error {
	return c.playIn(ctx, JoinParams{Room: e.room, Encryption: e}, file)
}

func (c *Client) playIn(ctx context.Context, p JoinParams, file io.Reader) error {
	room := p.Room
	packets, err := opusfile.NewReader(file)
	if err != nil {
		return fileError(err)
	}
	engine, err := NewEngine(EngineConfig{})
	if err != nil {
		return err
	}
	media, err := engine.NewMedia(MediaConfig{Music: true})
	if err != nil {
		return err
	}
	defer media.Close() //nolint:errcheck // playback is over
	if err := ctx.Err(); err != nil {
		return err
	}
	joined, err := media.Join(ctx, c, p)
	if Code(err) != 0 {
		return err
	}
	defer func() { // also after a canceled join, which the server may have executed
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveTimeout)
		defer cancel()
		_ = c.LeaveRoom(ctx) // the connection may have ended
	}()
	switch {
	case err != nil:
		return err
	case joined.Participant.Role == "listener":
		return fmt.Errorf(
			"nobody would hear the file: this user is a listener in %s, and a host must make them a speaker",
			room,
		)
	case joined.Participant.Muted:
		return fmt.Errorf("nobody would hear the file: this user is muted in %s", room)
	}
	return media.play(ctx, packets)
}
