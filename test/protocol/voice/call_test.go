package voice

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/voice/call"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// The call state machine is tested in package call.

func TestCallRingsAllDevicesAndFirstAcceptWins(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, desk := s.Member(t, "ada", nil), s.Member(t, "ada", nil)
		bea, second := s.Member(t, "bea", nil), s.Member(t, "bea", nil)
		c := ada.MustRing("bea", "video")
		require.Equal(t, client.Call{
			ID: c.ID, From: ada.Hello.User, To: bea.Hello.User, Media: "video", Room: c.Room, State: "ringing",
			ExpiresAt: time.Now().Add(30 * time.Second).UnixMilli(),
		}, c)
		require.Equal(t, []client.Call{c}, s.Member(t, "bea", nil).Hello.Calls)
		require.Equal(t, 409, bea.ErrorCode("call", object{"to": "ada", "media": "audio"}), "they already have a call")
		second.MustAccept(c.ID)
		for _, accept := range []bool{true, false} {
			require.Equal(t, 409, bea.ErrorCode("answer", object{"call": c.ID, "accept": accept}))
		}
		desk.MustHangUp(c.ID)
		for _, p := range []*person{ada, desk, bea, second} {
			p.WantCall(c.ID, "ringing", "accepted", "ended")
			require.Equal(t, 409, p.ErrorCode("hangup", object{"call": c.ID}))
		}
	})
}

func TestUnacceptedCallEndsForAll(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		bea, second := s.Member(t, "bea", nil), s.Member(t, "bea", nil)
		for state, end := range map[string]func(caller *person, id string){
			"declined":  func(_ *person, id string) { second.MustDecline(id) },
			"cancelled": func(caller *person, id string) { caller.MustHangUp(id) },
			"missed":    func(*person, string) { time.Sleep(30 * time.Second) },
		} {
			ada := s.Member(t, testclient.Unique("ada"), nil)
			c := ada.MustRing("bea", "audio")
			end(ada, c.ID)
			for _, p := range []*person{ada, bea, second} {
				p.WantCall(c.ID, "ringing", state)
			}
			require.Equal(t, 409, bea.ErrorCode("answer", object{"call": c.ID, "accept": true}), state)
			require.Empty(t, s.Member(t, "bea", nil).Hello.Calls)
		}
		require.Equal(t, "declined", bea.MustHangUp(s.Member(t, "cem", nil).MustRing("bea", "audio").ID).State,
			"by the callee")
	})
}

func TestInvalidCallsAreRejected(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea, cem := s.Member(t, "ada", nil), s.Member(t, "bea", nil), s.Member(t, "cem", nil)
		mute := s.Member(t, "mute", testclient.Grants{"call": false})
		c := ada.MustRing("mute", "audio") // a user without the call grant can still be called
		require.Equal(t, 403, ada.ErrorCode("answer", object{"call": c.ID, "accept": true}))
		mute.MustAccept(c.ID)
		ringing := cem.MustRing("bea", "audio")
		for to, code := range map[string]int{"ada": 486, "mute": 486, "nobody": 480, "cem": 400, "two words": 400} {
			require.Equal(t, code, cem.ErrorCode("call", object{"to": to, "media": "audio"}), to)
		}
		require.Equal(t, 400, cem.ErrorCode("call", object{"to": "bea", "media": "smoke"}))
		require.Equal(t, 403, mute.ErrorCode("call", object{"to": "bea", "media": "audio"}))
		require.Equal(t, 409, ada.ErrorCode("call", object{"to": "bea", "media": "audio"}), "one call at a time")
		require.Equal(t, 404, ada.ErrorCode("answer", object{"call": "never was", "accept": true}))
		bea.MustAccept(ringing.ID)
		bea.MustLeave()
		require.Equal(t, 480, s.Member(t, "dora", nil).ErrorCode("call", object{"to": "bea", "media": "audio"}))

		// One address gets only its quota of a user's ringing calls.
		refused := 0
		for range 12 {
			refused = max(refused, s.From("203.0.113.66").Member(t, testclient.Unique("mallory"), nil).ErrorCode("call",
				object{"to": "dora", "media": "audio"}))
		}
		require.Equal(t, 486, refused)
		s.From("203.0.113.7").Member(t, "friend", nil).MustRing("dora", "audio")
	})
}

func TestCallIsPrivateToItsParties(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		eve := s.Member(t, "eve", testclient.Grants{"role": "host", "admin": true, "list": true})
		// Both parties may join the call's room regardless of their tokens.
		ada := s.Member(t, "ada", testclient.Grants{"room": "elsewhere"})
		bea := s.Member(t, "bea", testclient.Grants{"room": "", "role": "listener"})
		c := bea.MustAccept(ada.MustRing("bea", "audio").ID)
		ada.In(c.Room)
		require.Equal(t, "speaker", bea.In(c.Room).Joined.Participant.Role)
		for method, params := range map[string]object{
			"answer": {"call": c.ID, "accept": true}, "hangup": {"call": c.ID}, "join": {"room": c.Room},
			"users": {"room": c.Room},
		} {
			require.Equal(t, 404, eve.ErrorCode(method, params), method)
		}
		require.Equal(t, 404, eve.ErrorCode("join", object{"room": c.Room + "x"}), "a name reserved for call rooms")
		rooms, err := eve.Rooms(t.Context())
		require.NoError(t, err)
		require.Empty(t, rooms)
		users, err := eve.Users(t.Context(), "")
		require.NoError(t, err)
		require.False(t, slices.ContainsFunc(users, func(u client.OnlineUser) bool { return u.Room != "" }))
		require.Empty(t, testclient.Received[any](eve, "call"))

		bea.MustHangUp(c.ID)
		for _, p := range []*person{ada, bea} {
			p.WantLeft(p.ID())
			testclient.WantError(t, p.TryJoin(c.Room), 404)
		}
		ada.In("elsewhere")
	})
}

func TestCallSurvivesReloadAndEndsOnDeparture(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		begin := func() (ada, bea *person, id string) {
			ada, bea = s.Member(t, testclient.Unique("ada"), nil), s.Member(t, testclient.Unique("bea"), nil)
			c := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID)
			return ada.In(c.Room), bea.In(c.Room), c.ID
		}
		ada, bea, id := begin()
		ada.Abort()
		bea.WantState(ada.ID(), "reconnecting")
		again := scenario.Resume(s, ada)
		require.Equal(t, "accepted", again.Hello.Calls[0].State)
		require.Equal(t, ada.ID(), again.In(bea.Joined.Room.Name).ID())

		began := time.Now()
		again.Abort()
		bea.WantCall(id, "ringing", "accepted", "ended")
		require.InDelta(t, inprocess.Grace.Seconds(), time.Since(began).Seconds(), 2)
		bea.WantLeft(bea.ID())

		ada, bea, id = begin()
		began = time.Now()
		ada.MustLeave() // immediately, as there is no other device
		bea.WantCall(id, "ringing", "accepted", "ended")
		require.Equal(t, began, time.Now())

		ada, bea, id = begin()
		other := s.Member(t, ada.User(), nil)
		ada.MustLeave()
		bea.WantLeft(ada.ID())
		other.In(bea.Joined.Room.Name)
		bea.WantCall(id, "ringing", "accepted")
	})
}

// Nobody has joined the call's room yet.
func TestCallSurvivesDisconnectForGracePeriod(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		c := bea.MustAccept(ada.MustRing("bea", "audio").ID)
		ada.Abort()
		time.Sleep(inprocess.Grace * 3 / 2) // one party is present
		ada = s.Member(t, "ada", nil)
		c.Elsewhere = true // this session did not place it
		require.Equal(t, []client.Call{c}, ada.Hello.Calls)
		ada.Abort()
		bea.Abort()
		time.Sleep(2 * inprocess.Grace)
		bea = s.Member(t, "bea", nil)
		require.Empty(t, bea.Hello.Calls)

		// Ringing stops when the caller leaves.
		cem := s.Member(t, "cem", nil)
		ringing := cem.MustRing("bea", "audio")
		cem.MustLeave()
		bea.WantCall(ringing.ID, "ringing", "cancelled")

		// A disconnected caller may resume while it rings.
		cem = s.Member(t, "cem", nil)
		ringing = cem.MustRing("bea", "audio")
		cem.Abort()
		bea.WantCall(ringing.ID, "ringing", "cancelled")
	})
}

func TestCallsPerUserAreLimited(t *testing.T) {
	inprocess.Test(t, scenario.Unlimited, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada"), s.Guest(t, "Bea")
		for range call.DefaultLimits(inprocess.Grace).PerCaller {
			ada.MustHangUp(ada.MustRing(bea.User(), "audio").ID)
		}
		require.Equal(t, 429, ada.ErrorCode("call", object{"to": bea.User(), "media": "audio"}))
		ada.MustAccept(bea.MustRing(ada.User(), "audio").ID) // the limit applies only to the caller
	})
}
