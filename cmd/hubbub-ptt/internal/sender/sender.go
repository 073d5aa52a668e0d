// Package sender sends the state of the keys to the server, in order and over one connection that it keeps open.
//
// A press is a lease that only a held key renews, so any failure of this program or the network ends it. A request for
// silence is repeated until the server reports it as the session's state.
package sender

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"hubbub/cmd/internal/remote"
)

const (
	lease         = 2 * time.Second
	renewInterval = lease / 4
	// keepAliveInterval is below the idle timeouts of the server and of common proxies, which are a minute or more.
	keepAliveInterval = 20 * time.Second
	reconnectInterval = 3 * time.Second
	// maxToggleDelay is how long a toggle may wait for its turn. A later one could unmute, and surprise the user.
	maxToggleDelay = 3 * time.Second
	// silencePatience is how long a request for silence waits for the user's page to reconnect to a server that responds.
	// After a minute, the page mutes by itself.
	silencePatience = 90 * time.Second
)

// ErrRevoked means that the server does not accept the token.
var ErrRevoked = errors.New("the pairing link was replaced or revoked, or is incomplete")

// Sender implements keys.Handler.
type Sender struct {
	client        remote.Client
	talk, whisper heldKey
	changed       chan struct{}
	toggles       chan toggle
	report        func(string)

	// Only Run uses these.
	status status
	// unconfirmed has the mute and deafen that the session does not show yet, and until when they are repeated.
	unconfirmed map[remote.Action]time.Time
}

// heldKey is a key that acts for as long as it is down.
type heldKey struct {
	press, release remote.Action
	down           atomic.Bool
	isLost         atomic.Bool // it went up unobserved, so it expires instead of being released
	expires        time.Time   // of a press that the server may hold. Only Run uses it.
}

func (k *heldKey) isLeased() bool { return time.Now().Before(k.expires) }

type toggle struct {
	action remote.Action
	at     time.Time
}

// New returns a Sender. report gets messages for the user; it must be safe for concurrent use, and not block.
func New(server *url.URL, token string, report func(string)) *Sender {
	// With HTTP/1.1, a timeout also discards a connection that has died silently.
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, ResponseHeaderTimeout: lease, Protocols: new(http.Protocols),
	}
	transport.Protocols.SetHTTP1(true)
	client := &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &Sender{
		client:      remote.Client{HTTP: client, Server: server, Token: token, Hold: lease},
		talk:        heldKey{press: remote.Press, release: remote.Release},
		whisper:     heldKey{press: remote.Whisper, release: remote.EndWhisper},
		changed:     make(chan struct{}, 1),
		toggles:     make(chan toggle, 8),
		report:      report,
		status:      status{report: report, server: server.Host},
		unconfirmed: make(map[remote.Action]time.Time),
	}
}

// Verify checks the link, without leaving a connection open.
func (s *Sender) Verify(ctx context.Context) error {
	defer s.client.HTTP.CloseIdleConnections()
	_, err := s.client.Request(ctx, remote.Check, nil)
	return s.classify(nil, err).err
}

// Hold sets whether the key of remote.Press or remote.Whisper is held. Only the latest state is sent.
func (s *Sender) Hold(action remote.Action, down bool) {
	key := &s.talk
	if action == remote.Whisper {
		key = &s.whisper
	}
	if down {
		key.isLost.Store(false)
	}
	if key.down.Swap(down) == down {
		return
	}
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// Lost releases the talk key. It lets a voice whisper expire, which mutes the user, who may still be whispering.
func (s *Sender) Lost(action remote.Action) {
	if action == remote.Whisper && s.whisper.down.Load() {
		s.whisper.isLost.Store(true)
	}
	s.Hold(action, false)
}

// Toggle queues mute or deafen.
func (s *Sender) Toggle(action remote.Action) {
	select {
	case s.toggles <- toggle{action, time.Now()}:
	default:
		s.reportLost(action)
	}
}

func (s *Sender) reportLost(action remote.Action) {
	s.report(fmt.Sprintf("\aThe %s key may have had no effect.", action))
}

// Run sends until ctx ends, or returns ErrRevoked. It releases a press before it returns, and lets a whisper expire.
func (s *Sender) Run(ctx context.Context) error {
	defer s.client.HTTP.CloseIdleConnections()
	// A request in flight is completed, so that it cannot overtake the release.
	sending := context.WithoutCancel(ctx)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for !s.status.revoked {
		select {
		case <-ctx.Done():
			if s.talk.isLeased() {
				_, _ = s.client.Request(sending, remote.Release, nil) // otherwise it expires
			}
			return nil
		case t := <-s.toggles:
			s.sendToggle(sending, t)
			if len(s.unconfirmed) == 0 {
				continue // without postponing a renewal
			}
		case <-s.changed:
			s.sendState(sending)
		case <-timer.C:
			s.sendState(sending)
		}
		timer.Reset(s.pause())
	}
	return ErrRevoked
}

// sendToggle toggles if the server can act now. Otherwise it is unknown what a toggle would do, and the key silences.
func (s *Sender) sendToggle(ctx context.Context, t toggle) {
	delete(s.unconfirmed, t.action)
	var response result
	canActNow := s.status.failures == 0 && time.Since(t.at) <= maxToggleDelay
	if canActNow {
		response = s.send(ctx, t.action, nil)
	}
	switch {
	case !canActNow || response.failed() || response.code == http.StatusConflict:
		s.report(fmt.Sprintf("\aThe %s key will silence you as soon as you are connected.", t.action))
	case response.err != nil, response.state == nil, response.state.Is(t.action):
		return // it was refused, the server is too old to confirm it, or it has ended the silence
	}
	s.unconfirmed[t.action] = time.Now().Add(silencePatience)
}

// sendState sends what is due, or else keeps the connection open.
func (s *Sender) sendState(ctx context.Context) {
	sentSilence := s.sendSilence(ctx)
	// The whisper first: it withholds the microphone that a press opens.
	if !s.whisper.down.Load() {
		s.status.warnedWhisper = false
	}
	sentWhisper := s.sendKey(ctx, &s.whisper)
	sentTalk := s.sendKey(ctx, &s.talk)
	if !sentSilence && !sentWhisper && !sentTalk {
		s.send(ctx, remote.Check, nil)
	}
}

func (s *Sender) sendKey(ctx context.Context, key *heldKey) (sent bool) {
	switch {
	case key.down.Load():
		isRenewal := key.isLeased()
		if key.press == remote.Whisper && s.status.failures > 0 {
			s.status.whisperFailed() // without waiting for another timeout
		}
		response := s.send(ctx, key.press, nil)
		key.expires = time.Now().Add(lease)
		isOutsideVoice := response.code == http.StatusConflict && response.state == nil
		if key.press == remote.Whisper && response.err != nil && !isOutsideVoice {
			s.status.whisperFailed()
		}
		if key.press == remote.Press && !isRenewal {
			s.status.pressed(response.state)
		}
	case key.isLeased() && !key.isLost.Load():
		if !s.send(ctx, key.release, nil).failed() {
			key.expires = time.Time{}
		}
	default:
		return false
	}
	return true
}

func (s *Sender) sendSilence(ctx context.Context) (sent bool) {
	if len(s.unconfirmed) == 0 {
		return false
	}
	wanted := make(url.Values)
	for action := range s.unconfirmed {
		wanted.Set(remote.StateName(action), "true")
	}
	response := s.send(ctx, remote.Set, wanted)
	for action, deadline := range s.unconfirmed {
		isRefused := response.code == http.StatusForbidden || response.code == http.StatusNotFound
		switch {
		case response.state != nil && response.state.Is(action):
			delete(s.unconfirmed, action)
		case response.failed():
			s.unconfirmed[action] = time.Now().Add(silencePatience)
		case isRefused || time.Now().After(deadline):
			delete(s.unconfirmed, action)
			s.reportLost(action)
		}
	}
	return true
}

// pause returns the time until the next request.
func (s *Sender) pause() time.Duration {
	switch {
	case s.status.failures == 1: // usually a connection that was closed meanwhile
		return 0
	case s.talk.isLeased() || s.whisper.isLeased() || len(s.unconfirmed) > 0:
		return renewInterval
	case s.status.failures > 0:
		return reconnectInterval
	}
	return keepAliveInterval
}

func (s *Sender) send(ctx context.Context, action remote.Action, query url.Values) result {
	response := s.classify(s.client.Request(ctx, action, query))
	s.status.update(action, response)
	return response
}

// result is the outcome of one request.
type result struct {
	state *remote.State // before the action; nil outside voice, and from an older server
	err   error
	code  int // the status of a refusal, which is the server's decision and not a failure
}

func (r result) failed() bool { return r.err != nil && r.code == 0 }

func (s *Sender) classify(state *remote.State, err error) result {
	if err == nil {
		return result{state: state}
	}
	if request, is := errors.AsType[*url.Error](err); is {
		err = request.Err
	}
	if response, is := errors.AsType[*remote.ResponseError](err); is {
		switch response.Code {
		case http.StatusUnauthorized:
			return result{err: ErrRevoked, code: response.Code}
		case http.StatusForbidden, http.StatusConflict, http.StatusNotFound:
			return result{state: state, err: err, code: response.Code}
		}
	}
	return result{err: fmt.Errorf("cannot reach Hubbub at %s: %w", s.client.Server.Host, err)}
}
