package voice

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

type groupCall struct {
	Conversation, Room string
	People             []client.User
}

type groupCallEvent struct{ Call groupCall }

// wantInCall checks who the last notification, and the list of running calls, say is in a group chat's call.
func wantInCall(p *person, users ...string) {
	p.T.Helper()
	time.Sleep(2 * time.Second)
	idsOf := func(call groupCall) (ids []string) {
		for _, user := range call.People {
			ids = append(ids, user.ID)
		}
		return ids
	}
	events := testclient.Received[groupCallEvent](p, "group_call")
	require.NotEmpty(p.T, events)
	require.Equal(p.T, users, idsOf(events[len(events)-1].Call))
	var running struct{ Calls []groupCall }
	p.MustCall("group_calls", nil, &running)
	require.Len(p.T, running.Calls, min(1, len(users)))
	for _, call := range running.Calls {
		require.Equal(p.T, users, idsOf(call))
	}
}

func openGroupChat(owner *person, users ...string) (id, room string) {
	id = owner.MustOpenConversation(client.OpenParams{Users: users, Name: "Hikers"}).ID
	return id, "call:chat:" + id
}

func wantRungInto(p *person, room string) ring {
	p.T.Helper()
	return testclient.Await(p, "ring", func(e ringEvent) bool { return e.Ring.Room == room }).Ring
}

func TestFirstToJoinAGroupChatsCallRingsTheOthers(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, cem, quiet := a.Reader(t, "ada"), b.Reader(t, "ben"), b.Reader(t, "cem"), a.Reader(t, "quiet")
		stranger := a.Reader(t, "stranger")
		id, room := openGroupChat(ada, "ben", "cem", "quiet")
		quiet.MustCall("change_conversation", object{"conversation": id, "notify": "nothing"}, nil)

		ada.In(room)
		rung := wantRungInto(ben, room)
		require.Equal(t, []string{"ada", "Hikers", id}, []string{rung.From.ID, rung.Title, rung.Conversation})
		wantInCall(quiet, "ada")
		require.Empty(t, testclient.Received[ringEvent](quiet, "ring"))
		require.Equal(t, 404, stranger.ErrorCode("join", object{"room": room}))
		require.Equal(t, 404, stranger.ErrorCode("join", object{"room": "call:chat:0" + id}))
		require.Equal(t, 403, ada.ErrorCode("ring", object{"to": "stranger"}))
		require.Empty(t, testclient.Received[groupCallEvent](stranger, "group_call"))
		var listed struct{ Rooms []object }
		a.Member(t, "lister", testclient.Grants{"list": true}).MustCall("rooms", nil, &listed)
		require.Empty(t, listed.Rooms)

		ben.In(room)
		time.Sleep(time.Minute)
		wantRing(cem, wantRungInto(cem, room).ID, "missed")
		quiet.In(room)
		ada.MustLeaveRoom()
		ada.In(room)
		wantInCall(cem, "ben", "quiet", "ada")
		require.Len(t, testclient.Received[ringEvent](cem, "ring"), 2, "only the first to join rings")

		for _, p := range []*person{ada, ben, quiet} {
			p.MustLeaveRoom()
		}
		wantInCall(cem)
		var stored struct{ Posts []struct{ Call callRecord } }
		cem.MustCall("posts", object{"conversation": id}, &stored)
		require.Len(t, stored.Posts, 1)
		require.Equal(t, []string{"ada", "ben", "quiet"}, stored.Posts[0].Call.People)
		require.Greater(t, stored.Posts[0].Call.Duration, 60_000)
		var list struct{ Conversations []client.Conversation }
		cem.MustCall("conversations", nil, &list)
		require.Len(t, list.Conversations, 1, "a missed ring adds no direct conversation")
		require.Equal(t, 1, list.Conversations[0].Unread)

		cem.In(room)
		wantInCall(ben, "cem")
		cem.MustCall("posts", object{"conversation": id}, &stored)
		require.Len(t, stored.Posts, 2)
	})
}

func TestMembersWhoCallTogetherDoNotKeepRingingEachOther(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben := a.Reader(t, "ada"), b.Reader(t, "ben")
		a.Reader(t, "cem")
		_, room := openGroupChat(ada, "ben", "cem")
		var joins sync.WaitGroup
		for _, p := range []*person{ada, ben} {
			joins.Go(func() { p.In(room) })
		}
		joins.Wait()
		time.Sleep(time.Minute)
		for _, e := range testclient.Received[ringEvent](ada, "ring") {
			require.False(t, e.Ring.To.ID != "cem" && e.Ring.State == "missed", "%+v", e.Ring)
		}
	})
}

func TestRingStopsThoughItsSenderHasNotSeenTheJoin(t *testing.T) {
	const linkDelay = 200 * time.Millisecond
	inprocess.TestSplittablePair(t, sharingRings(), func(t *testing.T, links *simnet.Network, a, b *inprocess.Server) {
		a.Reader(t, "cem")
		links.Degrade(1, 0, linkDelay)
		rung := 0
		for lead := time.Duration(0); lead < 6*linkDelay; lead += linkDelay / 4 {
			name := fmt.Sprint("ada", lead.Milliseconds())
			ada, ben := a.Reader(t, name), b.Reader(t, "friend-of-"+name)
			_, room := openGroupChat(ben, name, "cem")
			var joins sync.WaitGroup
			joins.Go(func() { ben.In(room) })
			time.Sleep(lead)
			ada.In(room)
			joins.Wait()
			time.Sleep(10 * linkDelay)
			var last ring
			for _, e := range testclient.Received[ringEvent](ada, "ring") {
				if e.Ring.To.ID == name {
					last = e.Ring
				}
			}
			if last.ID != "" {
				rung++
				require.Equal(t, "accepted", last.State, "joined %v later", lead)
			}
		}
		require.Positive(t, rung)
	})
}

func TestRejoinStartsNoGroupCall(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
		s.Reader(t, "cem")
		_, room := openGroupChat(ada, "ben", "cem")

		rejoin := object{"room": room, "claim": time.Now().UnixMicro()}
		require.Equal(t, 404, ada.ErrorCode("join", rejoin))

		ada.In(room)
		wantInCall(ben, "ada")
		ben.MustCall("join", rejoin, nil)
		ada.MustLeaveRoom()
		ben.MustLeaveRoom()
		wantInCall(ben)
		require.Equal(t, 404, ada.ErrorCode("join", rejoin))
	})
}

func TestGroupCallKeepsItsRecordAcrossARestart(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
		s.Reader(t, "cem")
		id, room := openGroupChat(ada, "ben", "cem")
		ada.In(room)
		ben.In(room)
		time.Sleep(time.Minute)

		s = s.Restart(t, scenario.TokensOnly)
		ben, cem := s.Reader(t, "ben"), s.Reader(t, "cem")
		ben.MustCall("join", object{"room": room, "claim": time.Now().UnixMicro()}, nil)
		wantInCall(cem, "ben")
		require.Empty(t, testclient.Received[ringEvent](cem, "ring"))
		cem.In(room)
		wantInCall(cem, "ben", "cem")
		ben.MustLeaveRoom()
		cem.MustLeaveRoom()
		wantInCall(cem)

		var stored struct{ Posts []struct{ Call callRecord } }
		cem.MustCall("posts", object{"conversation": id}, &stored)
		require.Len(t, stored.Posts, 1)
		require.Equal(t, []string{"ada", "ben", "cem"}, stored.Posts[0].Call.People)
		require.Greater(t, stored.Posts[0].Call.Duration, 60_000)
	})
}

func TestFormerMemberLeavesTheGroupChatsCall(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, cem, dee := a.Reader(t, "ada"), b.Reader(t, "ben"), b.Reader(t, "cem"), b.Reader(t, "dee")
		id, room := openGroupChat(ada, "ben", "cem", "dee")
		ada.In(room)
		rung := wantRungInto(cem, room)
		ben.In(room)
		dee.In(room)

		ada.MustCall("change_conversation", object{"conversation": id, "remove": []string{"ben", "cem"}}, nil)
		ben.WantClosed(4003)
		wantRing(cem, rung.ID, "cancelled")
		require.Equal(t, 404, cem.ErrorCode("join", object{"room": room}))
		a.Reader(t, "dee").MustCall("change_conversation", object{"conversation": id, "leave": true}, nil)
		dee.WantClosed(4003)
		wantInCall(ada, "ada")
	})
}

func TestStartingAGroupChatsCallNeedsTheRightToCall(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Member(t, "ben", testclient.Grants{"call": false})
		s.Reader(t, "cem")
		_, room := openGroupChat(ada, "ben", "cem")
		direct := ada.MustOpenConversation(client.OpenParams{User: "ben"})
		require.Equal(t, 404, ada.ErrorCode("join", object{"room": "call:chat:" + direct.ID}))
		require.Equal(t, 403, ben.ErrorCode("join", object{"room": room}))
		ada.In(room)
		ben.In(room)
		ben.MustLeaveRoom()

		var codes []int
		for range 12 {
			ada.MustLeaveRoom()
			codes = append(codes, ada.ErrorCode("join", object{"room": room}))
		}
		require.True(t, slices.Contains(codes, 429), "each start posts a record: %v", codes)
	})
}
