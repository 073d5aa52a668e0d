package sender

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/cmd/internal/remote"
)

// fixture is a running Sender and its server, in virtual time.
type fixture struct {
	*Sender

	stop  context.CancelFunc
	ended chan error

	mu                sync.Mutex
	outcome           error // a protocol error is responded
	actions, messages []string
	state             *remote.State // nil for a server that reports none
}

var (
	errRefused = errors.New("connection refused")
	errSilent  = errors.New("no response")
)

func (f *fixture) RoundTrip(r *http.Request) (*http.Response, error) {
	f.mu.Lock()
	f.actions = append(f.actions, path.Base(r.URL.Path))
	outcome, response := f.outcome, httptest.NewRecorder()
	if f.state != nil {
		response.Header().Set("Hubbub-Muted", strconv.FormatBool(f.state.Muted))
		response.Header().Set("Hubbub-Input-Mode", f.state.InputMode)
	}
	f.mu.Unlock()
	switch {
	case errors.Is(outcome, errSilent):
		<-r.Context().Done()
		return nil, outcome
	case errors.Is(outcome, errRefused):
		return nil, outcome
	case outcome != nil:
		wire.WriteError(response, outcome)
	default:
		response.WriteHeader(http.StatusNoContent)
	}
	return response.Result(), nil
}

func (f *fixture) respond(outcome error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.outcome = outcome
}

func (f *fixture) show(state remote.State) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = &state
}

// after lets time pass, and returns the requests and messages since the last call.
func (f *fixture) after(d time.Duration) (actions, messages []string) {
	time.Sleep(d)
	synctest.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	actions, messages, f.actions, f.messages = f.actions, f.messages, nil, nil
	return actions, messages
}

func (f *fixture) sent(d time.Duration) []string {
	actions, _ := f.after(d)
	return actions
}

func run(t *testing.T, test func(t *testing.T, f *fixture)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		f := &fixture{stop: stop, ended: make(chan error, 1)}
		f.Sender = New(&url.URL{Scheme: "https", Host: "voice.test"}, "token", func(message string) {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.messages = append(f.messages, message)
		})
		f.client.HTTP.Transport = f
		go func() { f.ended <- f.Run(ctx) }()
		actions, messages := f.after(0)
		require.Equal(t, []string{"check", "Connected to voice.test."}, append(actions, messages...))
		test(t, f)
	})
}

func TestPressIsRenewedAndReleased(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		assert.Equal(t, []string{"check", "check", "check"}, f.sent(time.Minute))
		f.Hold(remote.Press, true)
		assert.Equal(t, []string{"press"}, f.sent(renewInterval-1))
		f.Toggle(remote.Deafen)
		assert.Equal(t, []string{"deafen", "press", "press"}, f.sent(renewInterval+1))
		f.Hold(remote.Press, false)
		assert.Equal(t, []string{"release"}, f.sent(5*time.Second))
		f.Hold(remote.Press, true)
		assert.Equal(t, []string{"press"}, f.sent(0))
		f.stop()
		assert.Equal(t, []string{"release"}, f.sent(0))
		assert.NoError(t, <-f.ended)
	})
}

func TestFailedReleaseIsRepeated(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.Hold(remote.Press, true)
		f.after(0)
		f.respond(errRefused)
		f.Hold(remote.Press, false)
		actions, messages := f.after(0)
		assert.Equal(t, []string{"release", "release"}, actions)
		assert.Equal(t, []string{"Reconnecting: cannot reach Hubbub at voice.test: connection refused."}, messages)
		f.respond(nil)
		actions, messages = f.after(lease)
		assert.Equal(t, []string{"release"}, actions)
		assert.Equal(t, []string{"Connected to voice.test."}, messages)
	})
}

func TestMuteKeyOfAnOutageHoldsUntilTheSessionIsMuted(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.respond(errRefused)
		f.Toggle(remote.Mute)
		f.after(10 * time.Minute)
		f.Toggle(remote.Mute) // it must not unmute later
		f.Hold(remote.Press, true)
		f.after(time.Second)
		f.Hold(remote.Press, false)
		f.after(time.Minute)

		f.respond(wire.Conflict("you are not in a voice room")) // the page has yet to reconnect
		assert.Equal(t, []string{"set"}, slices.Compact(f.sent(time.Minute)))
		f.respond(nil)
		f.show(remote.State{})
		assert.Equal(t, []string{"set", "set"}, f.sent(2*renewInterval))
		f.show(remote.State{Muted: true})
		assert.Equal(t, []string{"set", "check"}, slices.Compact(f.sent(time.Minute)))
	})
}

func TestWhisperKeyOfAnOutageWarnsOncePerPress(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.respond(errRefused)
		f.after(time.Minute)
		for range 2 {
			f.Hold(remote.Whisper, true)
			_, messages := f.after(10 * time.Second)
			assert.Equal(t, []string{"\aThe whisper key does not work right now. The room may hear you."}, messages)
			f.Hold(remote.Whisper, false)
			f.after(time.Second)
		}
	})
}

func TestOnlyAMuteIsRepeated(t *testing.T) {
	for name, c := range map[string]struct {
		before *remote.State
		want   []string
	}{
		"mute":            {&remote.State{}, []string{"mute", "set", "set"}},
		"unmute":          {&remote.State{Muted: true}, []string{"mute"}},
		"an older server": {nil, []string{"mute"}},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, f *fixture) {
				if c.before != nil {
					f.show(*c.before)
				}
				f.Toggle(remote.Mute)
				assert.Equal(t, c.want, f.sent(2*renewInterval))
			})
		})
	}
}

func TestMuteThatCannotBeAppliedIsReported(t *testing.T) {
	for name, refusal := range map[string]error{
		"an older server": wire.NotFound("no action"),
		"outside voice":   wire.Conflict("you are not in a voice room"),
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, f *fixture) {
				f.respond(errSilent)
				f.Toggle(remote.Mute)
				f.after(0)
				f.respond(refusal)
				_, messages := f.after(2 * silencePatience)
				assert.Contains(t, messages, "\aThe mute key may have had no effect.")
				assert.NotContains(t, f.sent(time.Minute), "set")
			})
		})
	}
}

func TestPressThatFindsAnOpenMicrophoneWarnsOnce(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		tap := func(state remote.State) []string {
			f.show(state)
			f.Hold(remote.Press, true)
			_, messages := f.after(time.Second)
			f.Hold(remote.Press, false)
			f.after(time.Second)
			return messages
		}
		assert.Empty(t, tap(remote.State{InputMode: remote.PushToTalk}))
		assert.Empty(t, tap(remote.State{InputMode: "open", Muted: true}))
		assert.Len(t, tap(remote.State{InputMode: "open"}), 1)
		assert.Empty(t, tap(remote.State{InputMode: "open"}))
	})
}

func TestWhisperIsRenewedAndEndedOnlyByItsKey(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.Hold(remote.Whisper, true)
		assert.Equal(t, []string{"whisper", "whisper"}, f.sent(renewInterval))
		f.Hold(remote.Whisper, false)
		assert.Equal(t, []string{"end_whisper"}, f.sent(5*time.Second))
		f.Hold(remote.Whisper, true)
		f.after(0)
		f.Lost(remote.Whisper)
		assert.NotContains(t, f.sent(time.Minute), "end_whisper")
		f.Hold(remote.Whisper, true)
		f.after(0)
		f.stop()
		assert.Empty(t, f.sent(0), "the client mutes when it expires")
	})
}

func TestOnlyRevocationEndsTheSender(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.respond(wire.Conflict("you are deafened"))
		f.Hold(remote.Press, true)
		_, messages := f.after(time.Minute)
		assert.Equal(t, []string{"Refused: you are deafened."}, messages)
		f.Hold(remote.Press, false)
		f.respond(wire.Unavailable("database unavailable"))
		f.after(time.Minute)
		assert.Empty(t, f.ended)
		f.respond(wire.Unauthorized("revoked"))
		assert.ErrorIs(t, <-f.ended, ErrRevoked)
	})
}
