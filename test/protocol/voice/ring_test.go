package voice

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/voice/call"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

type ring struct {
	ID, Room, Title, Conversation, State string
	From, To                             client.User
	Adds                                 *client.User
	People                               []client.User
}

type ringEvent struct{ Ring ring }

// callRecord is the part of a message that describes a call.
type callRecord struct {
	State, Room string
	Ring, Grown bool
	People      []string
	Duration    int
}

type recordEvent struct {
	Post struct {
		From client.User
		Call *callRecord
	}
}

// withTwoNodes runs a test with the nodes of two users, which are the same or in a cluster.
func withTwoNodes(t *testing.T, test func(t *testing.T, a, b *inprocess.Server)) {
	t.Helper()
	t.Parallel()
	t.Run("one node", func(t *testing.T) {
		inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) { test(t, s, s) })
	})
	t.Run("cluster", func(t *testing.T) {
		inprocess.TestPair(t, sharingRings(), test)
	})
}

// sharingRings gives all nodes the same stores, as Redis does.
func sharingRings() func(*server.Config) {
	calls := call.NewMemoryStore(call.DefaultLimits(inprocess.Grace), time.Now)
	rings := call.NewMemoryStore(call.RingLimits(inprocess.Grace), time.Now)
	return func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Calls, cfg.Rings = calls, rings
	}
}

func mustRingInto(p *person, user string) ring {
	p.T.Helper()
	var result ringEvent
	p.MustCall("ring", object{"to": user}, &result)
	return result.Ring
}

func wantRing(p *person, id, state string) ring {
	p.T.Helper()
	return testclient.Await(p, "ring", func(e ringEvent) bool { return e.Ring.ID == id && e.Ring.State == state }).Ring
}

// recordsOf returns the calls and rings that a user's conversations have been notified of, after a moment.
func recordsOf(p *person) (records []callRecord) {
	time.Sleep(time.Second)
	for _, e := range testclient.Received[recordEvent](p, "post") {
		if e.Post.Call != nil {
			records = append(records, *e.Post.Call)
		}
	}
	return records
}

func TestRingInvitesAllDevicesUntilOneJoins(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, cem := a.Member(t, "ada", nil), a.Member(t, "cem", nil)
		phone, laptop := b.Reader(t, "ben"), b.Member(t, "ben", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{Title: new("Tea time")})
		ada.In("tea")
		cem.In("tea")

		sent := mustRingInto(ada, "ben")
		got := wantRing(phone, sent.ID, "ringing")
		require.Equal(t, []any{"tea", "Tea time", ada.Hello.User}, []any{got.Room, got.Title, got.From})
		require.Equal(t, []client.User{ada.Hello.User, cem.Hello.User}, got.People)
		require.Empty(t, testclient.Received[client.CallEvent](phone, "call"), "earlier clients see no call")
		var hello struct{ Rings []ring }
		a.MustDial(t).MustCall("connect", object{"token": testclient.Token(t, "ben", nil)}, &hello)
		require.Equal(t, []ring{got}, hello.Rings)
		require.Equal(t, 404, cem.ErrorCode("stop_ring", object{"ring": sent.ID}))
		require.Equal(t, 409, ada.ErrorCode("ring", object{"to": "ben"}))

		laptop.In("tea")
		wantRing(phone, sent.ID, "accepted")
		wantRing(ada, sent.ID, "accepted")
		require.Equal(t, []callRecord{{State: "ended", Ring: true, Room: "tea"}}, recordsOf(phone))
		require.Len(t, testclient.Received[ringEvent](phone, "ring"), 2)
	})
}

func TestUnacceptedRingLeavesARecord(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben := a.Member(t, "ada", nil), b.Reader(t, "ben")
		var want []callRecord
		for _, end := range []struct {
			state string
			by    func(id string)
		}{
			{"declined", func(id string) { ben.MustCall("stop_ring", object{"ring": id}, nil) }},
			{"cancelled", func(id string) { ada.MustCall("stop_ring", object{"ring": id}, nil) }},
			{"cancelled", func(string) { ada.MustLeaveRoom() }},
			{"missed", func(string) { time.Sleep(31 * time.Second) }},
		} {
			sent := mustRingInto(ada.In("tea"), "ben")
			wantRing(ben, sent.ID, "ringing")
			end.by(sent.ID)
			wantRing(ben, sent.ID, end.state)
			wantRing(ada, sent.ID, end.state)
			want = append(want, callRecord{State: end.state, Ring: true, Room: "tea"})
			require.Equal(t, want, recordsOf(ben))
			require.Equal(t, 409, ben.ErrorCode("stop_ring", object{"ring": sent.ID}))
		}
	})
}

func TestBusyAndOfflineUsersMissCallsAndRings(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, cem := a.Reader(t, "ada").In("tea"), b.Reader(t, "ben"), b.Member(t, "cem", nil)
		b.Member(t, "dee", nil).MustLeave()
		busy := cem.MustRing("ben", "audio")
		ben.MustAccept(busy.ID)

		require.Equal(t, 486, ada.ErrorCode("call", object{"to": "ben", "media": "audio"}))
		require.Equal(t, []callRecord{{State: "missed"}}, recordsOf(ben))
		require.Equal(t, 486, ada.ErrorCode("ring", object{"to": "ben"}))
		require.Equal(t, callRecord{State: "missed", Ring: true, Room: "tea"}, recordsOf(ben)[1])

		require.Equal(t, 480, ada.ErrorCode("call", object{"to": "dee", "media": "audio"}))
		require.Equal(t, 480, ada.ErrorCode("ring", object{"to": "dee"}))
		require.ElementsMatch(t, []callRecord{{State: "missed"}, {State: "missed", Ring: true}}, recordsOf(ada)[2:],
			"a token user's access to the room is unknown while they are offline")
		require.Equal(t, 480, ada.ErrorCode("ring", object{"to": "nobody"}))
		require.Len(t, recordsOf(ada), 4)
	})
}

func TestRingGivesNoAccess(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben := a.Member(t, "ada", nil), b.Reader(t, "ben")
		b.Member(t, "cem", testclient.Grants{"room": "elsewhere"})
		ada.MustMakeRoom("vault", client.RoomSettings{Enter: new("invited")})
		ada.In("vault")
		require.Equal(t, 403, ada.ErrorCode("ring", object{"to": "ben"}))
		require.Empty(t, recordsOf(ben))
		require.Empty(t, testclient.Received[ringEvent](ben, "ring"))

		ada.MustCall("set_room_role", object{"room": "vault", "user": "ben", "role": "speaker"}, nil)
		mustRingInto(ada, "ben")
		ada.MustCall("set_room_role", object{"room": "vault", "user": "ben", "role": nil}, nil)
		require.Equal(t, 403, ben.ErrorCode("join", object{"room": "vault"}))

		ada.MustLeaveRoom()
		require.Equal(t, 409, ada.ErrorCode("ring", object{"to": "cem"}), "outside a room")
		require.Equal(t, 403, ada.In("tea").ErrorCode("ring", object{"to": "cem"}), "the token is for another room")
	})
}

func TestRingFollowsThePrivacyRulesOfCalls(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Member(t, "ada", nil).In("tea"), s.Member(t, "ben", nil)
		for user, grants := range map[string]testclient.Grants{
			"mute": {"call": false}, "limited": {"contacts": []string{"ada"}},
		} {
			require.Equal(t, 403, s.Member(t, user, grants).In("tea").ErrorCode("ring", object{"to": "ben"}), user)
		}

		sent := mustRingInto(ada, "ben")
		ben.MustCall("set_status", object{"status": "dnd"}, nil)
		wantRing(ada, sent.ID, "missed")
		require.Equal(t, 486, ada.ErrorCode("ring", object{"to": "ben"}))
		ben.MustCall("set_status", object{"status": "online"}, nil)

		sent = mustRingInto(ada, "ben")
		ben.MustCall("block", object{"user": "ada"}, nil)
		wantRing(ada, sent.ID, "declined")
		require.Equal(t, 403, ada.ErrorCode("ring", object{"to": "ben"}))

		ben.MustCall("join", object{"room": "secret", "keyId": "a2V5", "keyPackage": "a2V5"}, nil)
		require.Equal(t, 409, ben.ErrorCode("ring", object{"to": "limited"}), "it cannot pass on the key")
	})
}

func TestRingsBetweenTwoUsersAreLimited(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil).In("tea")
		s.Member(t, "ben", nil)
		s.Member(t, "cem", nil)
		for range 5 {
			ada.MustCall("stop_ring", object{"ring": mustRingInto(ada, "ben").ID}, nil)
		}
		require.Equal(t, 429, ada.ErrorCode("ring", object{"to": "ben"}))
		mustRingInto(ada, "cem")
		time.Sleep(time.Minute)
		mustRingInto(ada, "ben")
	})
}

// inCall puts two users into the room of an accepted call.
func inCall(from, to *person) client.Call {
	c := from.MustRing(to.User(), "audio")
	to.WantCall(c.ID, "ringing")
	to.MustAccept(c.ID)
	from.In(c.Room)
	to.In(c.Room)
	return c
}

func TestCallGrowsOnceTheOtherPartyAgrees(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, idle := a.Member(t, "ada", nil), b.Member(t, "ben", nil), a.Member(t, "ben", nil)
		cem, dee := b.Member(t, "cem", nil), a.Member(t, "dee", nil)
		c := inCall(ada, ben)
		join := object{"room": c.Room}

		proposal := mustRingInto(ada, "cem")
		require.Equal(t, []any{"ben", &cem.Hello.User}, []any{proposal.To.ID, proposal.Adds})
		wantRing(ben, proposal.ID, "ringing")
		ben.MustCall("stop_ring", object{"ring": proposal.ID}, nil)
		require.Equal(t, 409, ben.ErrorCode("approve_ring", object{"ring": proposal.ID}))
		wantRing(ada, proposal.ID, "declined")

		proposal = mustRingInto(ada, "cem")
		require.Equal(t, 403, ada.ErrorCode("approve_ring", object{"ring": proposal.ID}))
		require.Equal(t, 409, idle.ErrorCode("approve_ring", object{"ring": proposal.ID}))
		require.Equal(t, 404, cem.ErrorCode("join", join))
		require.Empty(t, testclient.Received[ringEvent](cem, "ring"))
		ben.MustCall("approve_ring", object{"ring": proposal.ID}, nil)
		type grownEvent struct{ Call struct{ Grown bool } }
		testclient.Await(ada, "call", func(e grownEvent) bool { return e.Call.Grown })
		require.Equal(t, 404, cem.ErrorCode("join", join), "not rung yet")

		wantRing(cem, mustRingInto(ada, "cem").ID, "ringing")
		cem.In(c.Room)
		cem.MustCall("rotate_keys", object{"epoch": 1, "commit": "Y29tbWl0"}, nil)
		require.Equal(t, 404, dee.ErrorCode("join", join))

		time.Sleep(3 * time.Minute) // the call is forgotten
		ada.MustLeaveRoom()
		require.Equal(t, 404, ada.ErrorCode("join", join))
		ben.In(c.Room)
		wantRing(dee, mustRingInto(cem, "dee").ID, "ringing")
		var joined struct {
			Room struct{ Participants []object }
		}
		dee.MustCall("join", join, &joined)
		require.Len(t, joined.Room.Participants, 3)
	})
}

func TestAddedUserDoesNotReadTheEarlierChatOfACall(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, cem := a.Member(t, "ada", nil), b.Member(t, "ben", nil), b.Member(t, "cem", nil)
		texts := func(p *testclient.Person) (all []string) {
			var history struct{ Messages []struct{ Text string } }
			p.MustCall("history", object{}, &history)
			for _, m := range history.Messages {
				all = append(all, m.Text)
			}
			return all
		}
		c := inCall(ada, ben)
		time.Sleep(time.Second)
		ada.MustCall("chat", object{"text": "between us"}, nil)
		proposal := mustRingInto(ada, "cem")
		wantRing(ben, proposal.ID, "ringing")
		ben.MustCall("approve_ring", object{"ring": proposal.ID}, nil)
		time.Sleep(time.Second)
		wantRing(cem, mustRingInto(ada, "cem").ID, "ringing")
		cem.In(c.Room)
		time.Sleep(time.Second)
		ada.MustCall("chat", object{"text": "welcome"}, nil)
		time.Sleep(time.Second)

		require.Equal(t, []string{"welcome"}, texts(cem))
		require.Equal(t, []string{"between us", "welcome"}, texts(ben))
	})
}

func TestRecordSaysThatACallHasGrown(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
		s.Member(t, "cem", nil)
		inCall(ada, ben)
		ben.MustCall("approve_ring", object{"ring": mustRingInto(ada, "cem").ID}, nil)
		records := recordsOf(ben)
		require.Len(t, records, 1)
		require.True(t, records[0].Grown)
	})
}

func TestProposalEndsWithItsCall(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben := a.Member(t, "ada", nil), b.Member(t, "ben", nil)
		a.Member(t, "cem", nil)
		c := inCall(ada, ben)
		require.Equal(t, 480, ada.ErrorCode("ring", object{"to": "nobody"}), "ben is not asked in vain")
		proposal := mustRingInto(ada, "cem")
		ben.MustHangUp(c.ID)
		wantRing(ben, proposal.ID, "cancelled")
		require.Equal(t, 404, ada.ErrorCode("join", object{"room": c.Room}))
	})
}
