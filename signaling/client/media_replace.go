package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pion/webrtc/v4"
)

var (
	errNoMicrophone = errors.New("this media has no microphone")
	errMediaClosed  = errors.New("the media connection is closed")
)

// mediaState ties a Media to the Client that it joined with. A PeerConnection cannot follow its
// participant to another room or node, so a bot's session gives the Media a replacement, to which its
// audio methods delegate.
type mediaState struct {
	client      *Client // nil before Join
	replacement *Media
	paused      bool  // the server has dropped the PeerConnection, and a replacement is coming
	err         error // why no replacement will come
}

func (m *Media) state() mediaState {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.joined
}

func (m *Media) updateState(change func(*mediaState)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.joined)
}

// active returns the Media whose PeerConnection is in use.
func (m *Media) active() *Media {
	if replacement := m.state().replacement; replacement != nil {
		return replacement
	}
	return m
}

// isManaged reports whether a session replaces the PeerConnection when it fails.
func (m *Media) isManaged() bool {
	state := m.state()
	return state.client != nil && state.client.session != nil && state.err == nil
}

// needsReplacement reports whether the PeerConnection in use will never carry audio again.
func (m *Media) needsReplacement() bool { return m.state().paused || m.active().peerError() != nil }

// pauseUntilReplaced pauses playback, so that none of the file is lost.
func (m *Media) pauseUntilReplaced() { m.updateState(func(s *mediaState) { s.paused = true }) }

// fail ends playback with err. The first error counts.
func (m *Media) fail(err error) {
	m.updateState(func(s *mediaState) {
		if s.err == nil {
			s.err = err
		}
	})
}

// newReplacement creates a Media with m's audio configuration.
func (m *Media) newReplacement() (*Media, error) {
	cfg := m.config
	cfg.Camera, cfg.Screen, cfg.VideoSlots, cfg.AddsVideo = nil, nil, 0, false
	return m.engine.NewMedia(cfg)
}

// replace switches to a connected replacement, which m owns from now on.
func (m *Media) replace(next *Media) {
	unused := next
	m.updateState(func(s *mediaState) {
		if s.err != nil {
			return
		}
		if unused = s.replacement; unused == nil {
			unused = m
		}
		s.replacement, s.paused = next, false
	})
	_ = unused.closePeer() // nothing uses it any more
}

// awaitActive waits until packets can flow, and returns the Media that carries them.
func (m *Media) awaitActive(ctx context.Context) (*Media, error) {
	for {
		state, active := m.state(), m.active()
		if state.err != nil {
			return nil, state.err
		}
		if state.client != nil { // after other close codes the program may have resumed
			if err := state.client.Err(); CloseCode(err) == CloseRemoved || CloseCode(err) == CloseUnauthorized {
				return nil, err
			}
		}
		e := active.encryption.Load()
		if e != nil && e.Err() != nil {
			return nil, e.Err()
		}
		if !state.paused && active.isConnected() && (e == nil || e.canSend()) {
			return active, nil
		}
		if !m.isManaged() {
			if active.pc.CurrentRemoteDescription() == nil {
				return nil, ErrNotNegotiated
			}
			if err := active.peerError(); err != nil {
				return nil, err
			}
		}
		if err := sleep(ctx, 10*time.Millisecond); err != nil {
			return nil, fmt.Errorf("waiting for the media connection: %w", err)
		}
	}
}

// isConnected reports whether ICE and DTLS are up. pion computes the connection's state on two
// goroutines without a lock, so that "connecting" may overwrite "connected" (updateConnectionState in
// its peerconnection.go). The states of ICE and DTLS are reliable.
func (m *Media) isConnected() bool {
	return m.pc.ICEConnectionState() == webrtc.ICEConnectionStateConnected &&
		m.pc.SCTP().Transport().State() == webrtc.DTLSTransportStateConnected
}

// peerError returns an error if m's own PeerConnection has failed or is closed.
func (m *Media) peerError() error {
	state := m.pc.ConnectionState()
	if state != webrtc.PeerConnectionStateFailed && state != webrtc.PeerConnectionStateClosed {
		return nil
	}
	return fmt.Errorf("the media connection is %s (ICE: %s, DTLS: %s)", state, m.pc.ICEConnectionState(),
		m.pc.SCTP().Transport().State())
}
