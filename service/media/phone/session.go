package phone

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"hubbub/service/media/phone/bridge"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
)

const (
	// farewellTimeout limits the last prompts of a call, which do not play on hold.
	farewellTimeout = 35 * time.Second
	// shutdownTimeout limits the announcement of a shutdown, which has only a few seconds in all.
	shutdownTimeout = 2500 * time.Millisecond
	// doubledKey is how soon a repeated * is taken for a bounce, rather than for the choice of a language.
	doubledKey = 500 * time.Millisecond
)

// session is an answered call. It is confined to the goroutine that serves it, except for givenName.
type session struct {
	*Service
	call        telephony.Call
	stay        context.Context        // ends with the call, or when the server starts to shut down
	givenName   atomic.Pointer[string] // by a host; nil or "" if there is none
	defaultName string                 // set by the first join
	// prompts are in the caller's language. otherPrompts may be nil.
	prompts, otherPrompts prompt.Set
	starAt                time.Time // of the last * outside a room
	earpiece              *bridge.Earpiece
	microphone            bridge.Microphone
	room                  string // the last one that it has tried to join
	joined                bool   // it has been in a room
	onJoined              func() // called after the first join; may be nil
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
	stay, end := context.WithCancelCause(call.Context())
	defer end(nil)
	defer context.AfterFunc(s.closing, func() { end(errShuttingDown) })()
	ss := &session{
		Service: s, call: call, stay: stay, earpiece: s.mixers.NewEarpiece(call.Line),
		prompts: s.cfg.Prompts, otherPrompts: s.cfg.OtherPrompts,
	}
	defer call.HangUp()
	defer ss.earpiece.Close()
	ss.microphone.OnKey = call.PressTone
	call.Receive(ss.microphone.Receive)
	began := time.Now()
	cause := converse(ss)
	ss.announceEnd(cause)
	result, media := resultNotJoined, call.Line.Status()
	if ss.joined {
		result = resultJoined
	}
	fields = append(fields, "room", ss.room, "duration", time.Since(began).Round(time.Second).String(),
		"codec", media.Codec.String(), "srtp", media.Encrypted)
	s.report(direction, result, call.Party, cause, append(fields, s.cfg.Metrics.observe(call.Line.Stats())...)...)
}

// announceEnd plays why the server ends a call, and waits until the caller has heard it.
func (ss *session) announceEnd(cause error) {
	var played <-chan struct{}
	if errors.Is(cause, errShuttingDown) && !ss.call.Line.Status().Held {
		ss.earpiece.Clear()
		played = ss.play(prompt.ShuttingDown)
	} else if f, is := errors.AsType[*farewell](cause); is {
		ss.earpiece.Interrupt()
		ss.play(f.prompt)
		played = ss.play(prompt.Goodbye)
	} else {
		return
	}
	select {
	case <-played:
	case <-ss.call.Context().Done():
	case <-time.After(farewellTimeout):
	}
}

// play queues a prompt. The result is closed when it has ended.
func (ss *session) play(name prompt.Name) <-chan struct{} {
	return ss.earpiece.Play(
		bridge.Prompt{Name: string(name), PCM: ss.prompts[name], Essential: name.IsNotice(), Chime: name.IsChime()})
}

// ask plays a prompt that waits for keys, and offers the other language after it.
func (ss *session) ask(name prompt.Name) <-chan struct{} {
	played := ss.play(name)
	if ss.otherPrompts == nil {
		return played
	}
	return ss.earpiece.Play(bridge.Prompt{Name: string(prompt.Language), PCM: ss.otherPrompts[prompt.Language]})
}

// startOver handles * outside a room. Unless it only erases digits, it switches the language.
func (ss *session) startOver(erases bool) {
	ss.earpiece.Interrupt()
	if !erases && ss.otherPrompts != nil && time.Since(ss.starAt) > doubledKey {
		ss.prompts, ss.otherPrompts = ss.otherPrompts, ss.prompts
	}
	ss.starAt = time.Now()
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
