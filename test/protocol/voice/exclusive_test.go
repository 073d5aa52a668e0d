package voice

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

type voiceMoved struct{ Room string }

func wantVoiceMoved(p *person, to string) {
	p.T.Helper()
	testclient.Await(p, "voice_moved", func(e voiceMoved) bool { return e.Room == to })
}

func isSeated(p *person) bool { return p.ErrorCode("update", object{"hand": false}) == 0 }

// rejoin joins as a client does after a reconnect. It returns the room that the user has entered instead, or "".
func rejoin(p *person, before client.JoinResult) (elsewhere string) {
	p.T.Helper()
	err := p.Call(wait.Context(p.T), "join", object{"room": before.Room.Name, "claim": before.Claim}, &p.Joined)
	if err == nil {
		return ""
	}
	var refusal *client.Error
	require.ErrorAs(p.T, err, &refusal)
	require.Equal(p.T, 409, refusal.Code)
	require.NotEmpty(p.T, refusal.Elsewhere)
	return refusal.Elsewhere
}

// onOneAndTwoNodes runs a test with both devices on one node, and on different ones.
func onOneAndTwoNodes(t *testing.T, test func(t *testing.T, a, b *inprocess.Server)) {
	t.Helper()
	t.Run("one node", func(t *testing.T) {
		inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) { test(t, s, s) })
	})
	t.Run("two nodes", func(t *testing.T) { inprocess.TestPair(t, scenario.TokensOnly, test) })
}

func TestExclusiveJoinEndsOnlyOtherExclusiveSessions(t *testing.T) {
	onOneAndTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		bea := a.Exclusive(t, "bea", "").In("den")
		laptop, script := a.Exclusive(t, "ada", "").In("den"), a.Member(t, "ada", nil).In("music")
		time.Sleep(time.Millisecond)
		phone := b.Exclusive(t, "ada", "").In("games")
		wantVoiceMoved(laptop, "games")
		require.Equal(t, "left", bea.WantLeft(laptop.ID()).Reason)
		b.Member(t, "ada", nil).In("radio")
		require.Equal(t, []bool{false, true, true, true},
			[]bool{isSeated(laptop), isSeated(phone), isSeated(script), isSeated(bea)})

		laptop.In("den") // on the same connection
		wantVoiceMoved(phone, "den")
		require.True(t, isSeated(laptop))
	})
}

func TestRefusedJoinEndsNoVoiceSession(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		s.Member(t, "bea", testclient.Grants{"role": "host"}).In("games").MustCall("lock", object{"locked": true}, nil)
		laptop, phone := s.Exclusive(t, "ada", "").In("den"), s.Exclusive(t, "ada", "")
		testclient.WantError(t, phone.TryJoin("games"), 403)
		require.Equal(t, 400, phone.ErrorCode("join", object{"room": "tea", "claim": int64(1) << 52}))
		require.Empty(t, testclient.Received[voiceMoved](laptop, "voice_moved"))
		require.True(t, isSeated(laptop))
	})
}

func TestRejoinNeverDisplacesNewerVoiceSession(t *testing.T) {
	for name, absence := range map[string]time.Duration{"resumed": time.Second, "expired": 2 * inprocess.Grace} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onOneAndTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
				laptop := a.Exclusive(t, "ada", "").In("den")
				first := laptop.Joined
				laptop.Abort()
				time.Sleep(absence)
				laptop = a.Exclusive(t, "ada", laptop.Hello.Resume)
				require.Empty(t, rejoin(laptop, first))
				require.Equal(t, first.Claim, laptop.Joined.Claim)

				laptop.Abort()
				phone := b.Exclusive(t, "ada", "").In("games")
				time.Sleep(absence)
				laptop = a.Exclusive(t, "ada", laptop.Hello.Resume)
				require.Equal(t, "games", rejoin(laptop, first))
				require.True(t, isSeated(phone))

				phone.MustLeaveRoom()
				require.Equal(t, "games", rejoin(a.Exclusive(t, "ada", ""), first), "the user has moved on")
			})
		})
	}
}

func TestOfflineDeviceStaysOutAfterTheNewerSessionHasEnded(t *testing.T) {
	onOneAndTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		laptop := a.Exclusive(t, "ada", "").In("den")
		laptop.Abort()
		time.Sleep(2 * inprocess.Grace)
		b.Exclusive(t, "ada", "").In("games").Abort()
		time.Sleep(2 * inprocess.Grace)

		returned := a.Exclusive(t, "ada", "")
		require.Equal(t, "games", rejoin(returned, laptop.Joined))
		require.True(t, isSeated(returned.In("den")), "the user may still ask to join")
	})
}

func TestOneOfConcurrentExclusiveJoinsStays(t *testing.T) {
	onOneAndTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		var joins sync.WaitGroup
		var devices []*person
		for _, s := range []*inprocess.Server{a, b, a, b} {
			devices = append(devices, s.Exclusive(t, "ada", ""))
			time.Sleep(time.Millisecond)
		}
		for _, p := range devices {
			joins.Go(func() { _ = p.TryJoin(testclient.Unique("room")) })
		}
		joins.Wait()
		time.Sleep(time.Second)
		seated := 0
		for _, p := range devices {
			if isSeated(p) {
				seated++
			}
		}
		require.Equal(t, 1, seated)
	})
}

func TestOlderVoiceSessionEndsWhenPartitionHeals(t *testing.T) {
	inprocess.TestSplittablePair(t, scenario.TokensOnly, func(t *testing.T, n *simnet.Network, a, b *inprocess.Server) {
		n.Split(map[string]int{"b": 1})
		laptop := a.Exclusive(t, "ada", "").In("den")
		time.Sleep(time.Second)
		phone := b.Exclusive(t, "ada", "").In("games")
		require.True(t, isSeated(laptop))
		n.Split(nil)
		time.Sleep(time.Minute) // both claims are delivered late
		wantVoiceMoved(laptop, "games")
		require.True(t, isSeated(phone))
	})
}

func TestCallsAndRoomsDisplaceEachOther(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		room, tab, bea := s.Exclusive(t, "ada", "").In("den"), s.Exclusive(t, "ada", ""), s.Member(t, "bea", nil)
		placed := tab.MustRing("bea", "audio")
		wantVoiceMoved(room, placed.Room)
		room.In("den")
		bea.WantCall(placed.ID, "ringing", "cancelled")

		answered := tab.MustAccept(bea.MustRing("ada", "audio").ID)
		wantVoiceMoved(room, answered.Room)
		tab.In(answered.Room)
		room.In("den")
		wantVoiceMoved(tab, "den")
		bea.WantCall(answered.ID, "ringing", "accepted", "ended")

		room.MustRing("bea", "audio")
		require.True(t, isSeated(room), "a session stays in its own room while it rings")
	})
}

func TestIdleTabDoesNotKeepTheCallOfAClosedOne(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		idle, bea := s.Exclusive(t, "ada", ""), s.Member(t, "bea", nil)
		for _, takenOver := range []bool{false, true} {
			tab := s.Exclusive(t, "ada", "")
			c := bea.MustAccept(tab.MustRing("bea", "audio").ID)
			bea.In(c.Room)
			tab.In(c.Room).Abort()
			if takenOver {
				idle.MustJoin(client.JoinParams{Room: c.Room, TakeOver: true})
			}
			time.Sleep(3 * time.Minute)
			require.Equal(t, takenOver, isSeated(bea))
		}
	})
}

func TestCallBelongsToSessionThatPlacedOrAnsweredIt(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, adaIdle := s.Exclusive(t, "ada", ""), s.Member(t, "ada", nil)
		bea, beaIdle := s.Member(t, "bea", nil), s.Exclusive(t, "bea", "")
		c := ada.MustRing("bea", "audio")
		ada.Abort()
		ada = s.Exclusive(t, "ada", ada.Hello.Resume)
		openedForCall := s.Member(t, "ada", nil)
		bea.MustAccept(c.ID)
		for p, elsewhere := range map[*person]bool{ada: false, bea: false, adaIdle: true, beaIdle: true} {
			accepted := testclient.Await(p, "call", func(e client.CallEvent) bool { return e.Call.State == "accepted" })
			require.Equal(t, elsewhere, accepted.Call.Elsewhere)
		}
		testclient.WantError(t, adaIdle.TryJoin(c.Room), 409)
		testclient.WantError(t, beaIdle.TryJoin(c.Room), 409)
		openedForCall.In(c.Room)
		ada.In(c.Room)
		openedForCall.WantClosed(client.CloseReplaced)

		handedTo := s.Member(t, "bea", nil).In(c.Room)
		late := s.Member(t, "bea", nil)
		require.True(t, late.Hello.Calls[0].Elsewhere)
		testclient.WantError(t, late.TryJoin(c.Room), 409)
		handedTo.Abort()
		handedTo = scenario.Resume(s, handedTo).In(c.Room)

		beaIdle.MustJoin(client.JoinParams{Room: c.Room, TakeOver: true})
		handedTo.WantClosed(client.CloseReplaced)
		beaIdle.Abort()
		scenario.Resume(s, beaIdle).In(c.Room)
	})
}
