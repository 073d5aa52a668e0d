package core

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/service/chat/whisper"
	"hubbub/service/voice/call"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/tier"
)

// trapCalls panics on a call lookup.
type trapCalls struct{ *call.MemoryStore }

func (trapCalls) Get(context.Context, string) (call.Call, error) { panic("the trap of this test") }

// trapInbox panics on inbox reads while it is set. These run in the background.
type trapInbox struct {
	whisper.Inbox

	set atomic.Bool
}

func (i *trapInbox) Pending(ctx context.Context, user string) ([]whisper.Whisper, error) {
	if i.set.Load() {
		panic("the trap of this test")
	}
	return i.Inbox.Pending(ctx, user)
}

func TestPanicAffectsOnlyOneClient(t *testing.T) {
	var log logcapture.Text
	inbox := new(trapInbox)
	inprocess.Test(t, func(cfg *server.Config) {
		inbox.Inbox = whisper.NewDatabase(cfg.Storage, whisper.DefaultLimits(), time.Now)
		cfg.Calls, cfg.Inbox, cfg.Logger, cfg.Storage = trapCalls{
			call.NewMemoryStore(call.DefaultLimits(time.Minute), time.Now),
		}, inbox, log.Logger(), nil
	}, func(t *testing.T, s *inprocess.Server) {
		bystander, victim := connectRaw(t, s), connectRaw(t, s)
		require.Zero(t, bystander.call("join", `{"room":"tea"}`).code())
		require.Equal(t, wire.CodeInternal, victim.call("hangup", `{"call":"1"}`).code())
		victim.wantClosed(websocket.CloseInternalServerErr)
		require.NotEmpty(t, log.Lines("trapCalls"), "the stack trace names the location")

		s.Settle() // the inbox has been read for the first two
		inbox.set.Store(true)
		target := s.Guest(t, "Target")
		target.WantClosed(websocket.CloseInternalServerErr)
		require.Zero(t, bystander.call("chat", `{"text":"still here"}`).code())
		require.InDelta(t, 2, metricstest.Values(t, s.Node, "")["hubbub_signaling_panics_total"], 0)
	})
}

// A client that floods requests with large responses, here history, is soon rate limited for them and for rejoin
// snapshots. Other methods keep working.
func TestLargeResponsesAreChargedBySize(t *testing.T) {
	tier.CI(t)
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "Ada").In("tea")
		for range 150 {
			ada.MustChat(scenario.LongText)
			time.Sleep(time.Second)
		}
		greedy := s.Guest(t, "Greedy").In("tea")
		served := 0
		for ; greedy.ErrorCode("history", object{}) == 0; served++ {
			require.Less(t, served, 20, "requests are unbounded")
		}
		require.Positive(t, served)
		require.Equal(t, 429, greedy.ErrorCode("join", object{"room": "tea"}))
		greedy.MustChat("hello")
	})
}

func TestShutdownClosesConnectionsWith1012(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		p, nobody := s.Guest(t, "Ada").In("tea"), s.MustDial(t)
		s.Restart(t, nil).Guest(t, "Ada").In("tea")
		p.WantClosed(websocket.CloseServiceRestart)
		nobody.WantClosed(websocket.CloseServiceRestart)
	})
}
