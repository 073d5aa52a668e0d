package phone

import (
	"context"
	"errors"
	"time"

	"hubbub/service/media/phone/bridge"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
)

// farewellTimeout limits the last prompts of a call, which do not play on hold.
const farewellTimeout = 35 * time.Second

// session is an answered call. It is confined to the goroutine that serves it.
type session struct {
	*Service
	call       telephony.Call
	earpiece   *bridge.Earpiece
	microphone bridge.Microphone
	room       string // the last one that it has tried to join
	joined     bool   // it has been in a room
	onJoined   func() // called after the first join; may be nil
}

// farewell is a reason to end a call that is announced to the caller.
type farewell struct {
	prompt prompt.Name
	cause  error
}

func (f *farewell) Error() string { return f.cause.Error() }
func (f *farewell) Unwrap() error { return f.cause }

func endWith(name prompt.Name, cause string) error { return &farewell{name, errors.New(cause)} }

// serve runs a call until converse returns, and then hangs up and reports it, with further fields for the log.
func (s *Service) serve(direction string, call telephony.Call, converse func(*session) error, fields ...any) {
	ss := &session{Service: s, call: call, earpiece: s.mixers.NewEarpiece(call.Line)}
	defer call.HangUp()
	defer ss.earpiece.Close()
	call.Receive(ss.microphone.Receive)
	began := time.Now()
	cause := converse(ss)
	if f, is := errors.AsType[*farewell](cause); is {
		ss.earpiece.Interrupt()
		ss.play(f.prompt)
		select {
		case <-ss.play(prompt.Goodbye):
		case <-call.Context().Done():
		case <-time.After(farewellTimeout):
		}
	}
	result, media := resultNotJoined, call.Line.Status()
	if ss.joined {
		result = resultJoined
	}
	s.report(direction, result, call.Party, cause, append(
		fields,
		"room",
		ss.room,
		"duration",
		time.Since(began).Round(time.Second).String(),
		"codec",
		media.Codec.String(),
		"srtp",
		media.Encrypted,
	)...)
}

// play queues a prompt. The result is closed when it has ended.
func (ss *session) play(name prompt.Name) <-chan struct{} {
	return ss.earpiece.Play(bridge.Prompt{Name: string(name), PCM: ss.cfg.Prompts[name], Essential: name.IsNotice()})
}

// key returns the next key, or 0 if none comes within limit of the end of a prompt. played may be nil.
func (ss *session) key(ctx context.Context, played <-chan struct{}, limit time.Duration) (byte, error) {
	var timeout <-chan time.Time
	for {
		if played == nil {
			timeout = time.After(limit)
		}
		select {
		case <-played:
			played = nil
		case key := <-ss.call.Keys():
			return key, nil
		case <-timeout:
			return 0, nil
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}
