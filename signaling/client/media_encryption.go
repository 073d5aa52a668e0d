package client

import (
	"errors"
	"fmt"
	"time"

	"hubbub/signaling/client/e2ee"
)

// useEncryption makes the Media encrypt its audio for good. It must precede the answer. e may be nil.
func (m *Media) useEncryption(e *Encryption) error {
	switch previous := m.encryption.Load(); {
	case e == nil && previous != nil:
		return errors.New("this Media is end-to-end encrypted: join with its Encryption")
	case e == nil || e == previous:
		return nil
	case m.video != nil:
		return fmt.Errorf("video is %w", ErrNeedsPlaintext)
	}
	m.encryption.Store(e)
	return nil
}

// sendAudio sends a frame on m's own PeerConnection. In an encrypted room, it is dropped while there is no key.
func (m *Media) sendAudio(f Frame) (err error) {
	if e := m.encryption.Load(); e != nil {
		if f.Payload, err = e.encrypt(f.Payload); errors.Is(err, e2ee.ErrNoKey) {
			m.mic.pause(frameTime)
			return nil
		} else if err != nil {
			return unencryptableError{err}
		}
	}
	return m.mic.sendAudio(f)
}

// unencryptableError marks a frame that no replacement of the PeerConnection could send.
type unencryptableError struct{ error }

func (e unencryptableError) Unwrap() error { return e.error }

// isFatal reports whether a failure to send must be returned. Others mean that a session is replacing the
// PeerConnection.
func (m *Media) isFatal(err error) bool {
	_, unencryptable := errors.AsType[unencryptableError](err)
	return unencryptable || err != nil && !m.isManaged()
}

// slotDecryptor decrypts the packets of one audio slot.
type slotDecryptor struct {
	media *Media
	// waitUntil is the end of the wait for a missing key. It is shared by a run of packets, so that the slot does not
	// fall further behind with each.
	waitUntil time.Time
}

// open decrypts the payload and sets the source. It returns false if the packet must be dropped.
func (d *slotDecryptor) open(p *Packet) bool {
	e := d.media.encryption.Load()
	if e == nil {
		return true
	}
	if d.waitUntil.IsZero() {
		d.waitUntil = time.Now().Add(keyWait)
	}
	at := e2ee.Arrival{Connection: &d.media.replay, Time: time.Now(), CSRC: p.CSRC}
	audio, ok := e.decrypt(at, p.Payload, d.waitUntil)
	if !ok {
		return false
	}
	d.waitUntil, p.Payload, p.Source = time.Time{}, audio.Opus, "microphone"
	if audio.Screen {
		p.Source = "screen_audio"
	}
	return true
}
