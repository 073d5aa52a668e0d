//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"time"

	"hubbub/cmd/internal/loadtest"
	"hubbub/internal/task"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/g711"
	"hubbub/test/helpers/sipphone"
)

const (
	// talkingCallers fill the mix together with the three speakers. With more mutedCallers, some would join muted, and
	// their keys would unmute them.
	talkingCallers, mutedCallers = 3, 14
	// promptsEnd outlasts the prompts that a caller hears after joining.
	promptsEnd = 10 * time.Second
)

var (
	phoneFlags = []string{"--sip-listen=127.0.0.1:0", "--sip-allow=127.0.0.1"}
	sipAddress = regexp.MustCompile(`"sip":"([^"]+)"`)
)

// measurePhone measures what G.711 callers add to a room of three speakers: the first with the room's mixer, each further
// one who talks without a pause, and each muted one.
func measurePhone(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	speech, err := readSpeech()
	if err != nil {
		return nil, err
	}
	var voice []float32
	for decoder, i := codec.NewMonoDecoder(g711.Rate), 0; i < len(speech) && err == nil; i++ {
		voice, err = decoder.Decode(voice, speech[i])
	}
	if err != nil {
		return nil, err
	}
	f = figures{}
	err = b.withTarget(ctx, name, s, s.plan, func(t *target, _ *loadtest.Generator) error {
		sh := &show{target: t}
		defer sh.close()
		if err := sh.open(ctx); err != nil {
			return err
		}
		defer sh.talk(ctx, staggered(speech))()
		var percent []float64 // of a core, after each step
		for step, callers := range []int{0, 1, talkingCallers - 1, mutedCallers} {
			if err := sh.addCallers(ctx, callers, voice, callers == mutedCallers, step); err != nil {
				return err
			}
			cost, err := t.costOf(ctx, b.duration/2)
			if err != nil {
				return err
			}
			percent = append(percent, 100*cost.target.Seconds()/cost.elapsed.Seconds())
			f[othersShare] = max(f[othersShare], 100*cost.others.Seconds()/cost.elapsed.Seconds())
		}
		f[firstCallerShare] = percent[1] - percent[0]
		f[talkingCallerShare], f[mutedCallerShare] = (percent[2]-percent[1])/(talkingCallers-1),
			(percent[3]-percent[2])/mutedCallers
		return nil
	})
	return f, err
}

// addCallers dials in, and waits until the prompts have ended. batch makes the callers' numbers distinct.
func (sh *show) addCallers(ctx context.Context, count int, voice []float32, muted bool, batch int) error {
	if count == 0 {
		return task.Sleep(ctx, time.Second)
	}
	dialIn, err := sh.host.SetDialIn(ctx, mixRoom, true)
	if err != nil {
		return err
	}
	logged := sipAddress.FindStringSubmatch(sh.Log())
	if logged == nil {
		return errors.New("the server has not logged its SIP address")
	}
	server, err := netip.ParseAddrPort(logged[1])
	if err != nil {
		return err
	}
	for i := range count {
		h, err := sipphone.New(server.Addr(), fmt.Sprintf("+155501%d%03d", batch, i))
		if err != nil {
			return err
		}
		sh.closers = append(sh.closers, h.Close)
		if response, err := h.Dial(ctx, server); err != nil || response.Status() != 200 {
			return errors.Join(fmt.Errorf("dial in: status %d", response.Status()), err)
		}
		h.Play(voice)
		h.Press(dialIn.PIN)
		if muted {
			h.Press("*6")
		}
	}
	return task.Sleep(ctx, promptsEnd)
}
