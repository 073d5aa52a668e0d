package core

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestJoinReturnsRoomAndSelf(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea")
		bea.MustJoin(client.JoinParams{Room: "tea", Muted: true})
		now := time.Now().UnixMilli()
		me := bea.Joined.Participant
		require.Equal(t, client.Participant{
			ID:         me.ID,
			User:       bea.User(),
			Name:       "Bea",
			CSRC:       me.CSRC,
			Role:       "speaker",
			Muted:      true,
			State:      "active",
			JoinedAt:   now,
			Attributes: map[string]string{},
		}, me)
		require.Equal(t, "host", ada.Joined.Participant.Role, "the first guest")
		require.NotEqual(t, ada.Joined.Participant.CSRC, me.CSRC)
		require.Equal(t, client.Room{
			Name:         "tea",
			Participants: []client.Participant{ada.Joined.Participant, me},
			Version:      ada.Joined.Room.Version + 1,
			CreatedAt:    now,
			Limit:        ada.Joined.Room.Limit,
			Quality:      128,
		}, bea.Joined.Room)
		require.Empty(t, bea.Joined.Answer)
		require.Equal(t, []client.ParticipantEvent{{Version: bea.Joined.Room.Version, Participant: me}},
			testclient.Received[client.ParticipantEvent](ada, "participant_joined"))
		require.Empty(t, testclient.Received[client.ParticipantEvent](bea, "participant_joined"))

		// Rejoining returns a snapshot and changes nothing.
		bea.MustUpdate(client.Change{Hand: new(true)})
		again := *ada
		again.In("tea")
		require.Equal(t, ada.ID(), again.ID())
		require.Equal(t, bea.Joined.Room.Version+1, again.Joined.Room.Version)
		require.True(t, again.Joined.Room.Participants[1].Hand)
		bea.MustUpdate(client.Change{Hand: new(false)})
		notified := testclient.Received[client.ParticipantEvent](ada, "participant_updated")
		require.Equal(t, again.Joined.Room.Version+1, notified[len(notified)-1].Version)
		testclient.WantError(t, ada.TryJoin("coffee"), 409)
	})
}

func TestOutsideRoomMethodsAre409AndLeaveIsNoOp(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		p := s.Guest(t, "Ada")
		for method, params := range map[string]object{
			"chat": {"text": "x"}, "update": {"hand": true}, "history": {}, "negotiate": {"offer": "v=0\r\n"},
			"moderate": {"participant": "x", "action": "mute"},
		} {
			require.Equal(t, 409, p.ErrorCode(method, params), method)
		}
		p.MustLeaveRoom()
	})
}

func TestLeaveKeepsConnectionAndClose1000LeavesImmediately(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea").In("tea")
		left := bea.ID()
		bea.MustLeaveRoom()
		require.Equal(t, client.LeftEvent{Version: bea.Joined.Room.Version + 1, ID: left, Reason: "left"},
			ada.WantLeft(left))
		bea.In("coffee").MustLeaveRoom()
		bea.In("tea").MustLeave()
		require.Equal(t, 1000, client.CloseCode(bea.Err()), "the close frame is echoed")
		require.Equal(t, "left", ada.WantLeft(bea.ID()).Reason)
		require.Empty(t, testclient.Received[client.ParticipantEvent](ada, "participant_updated"), "no grace period")

		// The room and its chat end when the last participant leaves.
		ada.MustChat("first life")
		ada.MustLeaveRoom()
		cem := s.Guest(t, "Cem").In("tea")
		require.Equal(t, ada.Joined.Room.Version, cem.Joined.Room.Version)
		require.Empty(t, scenario.History(cem))
		require.Equal(t, 1, cem.MustChat("second life").Seq)
	})
}

// versioned returns the versioned events in the order that p received them.
func versioned(p *person) (events []string) {
	for _, n := range p.Notifications() {
		if strings.HasPrefix(n.Method, "participant_") || n.Method == "room_updated" {
			events = append(events, n.Method+" "+string(n.Params))
		}
	}
	return events
}

func TestVersionsAreGaplessAndConsistent(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		var all []*person
		for i := range 5 {
			all = append(all, s.Guest(t, fmt.Sprint("P", i)).In("tea"))
		}
		var changing sync.WaitGroup // concurrently, so that only the server determines the order
		for _, p := range all {
			changing.Go(func() {
				for n := range 6 {
					p.MustUpdate(client.Change{Hand: new(n%2 == 0)})
				}
			})
		}
		changing.Wait()
		all[4].MustLeaveRoom()
		last := versioned(all[3])
		require.Len(t, last, 32, "one joined, 30 updated, one left")
		for i, text := range last {
			require.Regexp(t, fmt.Sprintf(`"version":%d\b`, all[3].Joined.Room.Version+1+i), text)
		}
		for _, p := range all[:3] {
			notified := versioned(p)
			require.Equal(t, last, notified[len(notified)-len(last):])
		}
	})
}

func TestLaterEventsFollowJoinResponse(t *testing.T) {
	inprocess.Test(t, scenario.Unlimited, func(t *testing.T, s *inprocess.Server) {
		busy := s.Guest(t, "Busy").In("tea")
		change := func() {
			for n := range 10 {
				busy.MustUpdate(client.Change{Hand: new(n%2 == 0)})
			}
		}
		for range 20 {
			l := connectRaw(t, s)
			var changing sync.WaitGroup
			changing.Go(change)
			l.send(request("join", `{"room":"tea"}`))
			f := l.receive()
			require.Empty(t, f.Method, "%s arrived before the join response", f.Params)
			var joined client.JoinResult
			require.NoError(t, json.Unmarshal(f.Result, &joined))
			changing.Wait()
			change() // all of the others may have been made before the join
			for next := range 10 {
				var e struct{ Version int }
				require.NoError(t, json.Unmarshal(l.receive().Params, &e))
				require.Equal(t, joined.Room.Version+1+next, e.Version)
			}
			require.NoError(t, l.Close())
		}
	})
}

func TestUpdateNotifiesEveryoneIncludingCaller(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea").In("tea")
		attributes := map[string]string{"colour": "红"}
		got := bea.MustUpdate(client.Change{
			Name:       new("比"),
			Muted:      new(true),
			Hand:       new(true),
			Camera:     new(true),
			Screen:     new(true),
			Attributes: &attributes,
		})
		want := bea.Joined.Participant
		want.Name, want.Muted, want.Hand, want.Camera, want.Screen, want.Attributes = "比", true, true, true, true,
			attributes
		want.HandSince = time.Now().UnixMilli()
		require.Equal(t, want, got)
		for _, p := range []*person{ada, bea} {
			require.Equal(t, []client.ParticipantEvent{{Version: bea.Joined.Room.Version + 1, Participant: want}},
				testclient.Received[client.ParticipantEvent](p, "participant_updated"))
		}
		fits := strings.Repeat("x", 1024-len(`{"a":""}`))
		require.Zero(t, ada.ErrorCode("update", object{"attributes": object{"a": fits}}))
		require.Equal(t, 413, ada.ErrorCode("update", object{"attributes": object{"a": fits + "x"}}))
		require.Empty(t, ada.MustUpdate(client.Change{Attributes: &map[string]string{}}).Attributes)
	})
}

func TestChatReachesAllButSendingConnection(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea, cem := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea").In("tea"), s.Guest(t, "Cem").In("tea")
		text := "早上好 <b>&amp;</b> \U0001f600\r\n\ttabs  and  spaces "
		r, err := ada.Chat(t.Context(), text, "n1")
		require.NoError(t, err)
		want := client.Message{
			ID:          r.ID,
			Seq:         1,
			Participant: ada.ID(),
			User:        ada.Hello.User,
			Text:        text,
			Time:        time.Now().UnixMilli(),
		}
		for _, p := range []*person{bea, cem} {
			require.Equal(t, []client.Message{want}, testclient.Received[client.Message](p, "chat"))
		}
		require.Empty(t, testclient.Received[client.Message](ada, "chat"))

		// The same nonce returns the same result and sends nothing, even after a reconnect.
		ada.Abort()
		again, err := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume}).In("tea").Chat(t.Context(), text,
			"n1")
		require.NoError(t, err)
		require.Equal(t, r, again)
		for i := range 4 {
			bea.MustChat(fmt.Sprint(i))
		}
		messages, err := s.Guest(t, "Late").In("tea").History(t.Context(),
			client.HistoryParams{After: 1, Before: 5, Limit: 2})
		require.NoError(t, err)
		require.Len(t, messages, 2)
		require.Equal(t, []int{2, 3}, []int{messages[0].Seq, messages[1].Seq})
		require.Equal(t, 400, bea.ErrorCode("history", object{"limit": 201}))
		require.Equal(t, 400, bea.ErrorCode("history", object{"limit": -1}))
	})
}

func TestMessageLengthIsLimitedInCodePoints(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "Ada").In("tea")
		for text, code := range map[string]int{
			strings.Repeat("汉", 4000): 0, strings.Repeat("x", 4001): 413, strings.Repeat("汉", 4001): 413, "": 400,
		} {
			require.Equal(t, code, ada.ErrorCode("chat", object{"text": text}), "%.10s", text)
			require.Equal(t, code, ada.ErrorCode("whisper", object{"to": "somebody", "text": text}), "%.10s", text)
		}
	})
}

func TestFullRoomIs507(t *testing.T) {
	inprocess.Test(t, func(cfg *server.Config) { cfg.RoomLimit = 2 }, func(t *testing.T, s *inprocess.Server) {
		first := s.Guest(t, "First").In("tea")
		s.Guest(t, "Second").In("tea").Abort() // participants in their grace period count too
		late := s.Guest(t, "Late")
		testclient.WantError(t, late.TryJoin("tea"), 507)
		first.MustLeaveRoom()
		late.In("tea")
	})
}

// roster is the participant list of a client written from the protocol docs.
type roster struct {
	version int
	people  map[string]client.Participant
	groups  int
}

func rosterOf(t *testing.T, p *person) *roster {
	t.Helper()
	r := &roster{version: p.Joined.Room.Version, people: make(map[string]client.Participant)}
	for _, other := range p.Joined.Room.Participants {
		r.people[other.ID] = other
	}
	for _, n := range p.Notifications() {
		var e client.ParticipantsEvent
		switch n.Method {
		case "participant_joined", "participant_updated":
			var one client.ParticipantEvent
			require.NoError(t, n.Decode(&one))
			e.After, e.Version, e.Updated = one.Version-1, one.Version, []client.Participant{one.Participant}
		case "participant_left":
			var one client.LeftEvent
			require.NoError(t, n.Decode(&one))
			e.After, e.Version, e.Left = one.Version-1, one.Version,
				[]client.Departure{{ID: one.ID, Reason: one.Reason}}
		case "participants":
			require.NoError(t, n.Decode(&e))
			r.groups++
		default:
			continue
		}
		if e.Version <= r.version {
			continue
		}
		require.LessOrEqual(t, e.After, r.version, "events are missing")
		r.version = e.Version
		for _, p := range append(e.Joined, e.Updated...) {
			r.people[p.ID] = p
		}
		for _, left := range e.Left {
			delete(r.people, left.ID)
		}
	}
	return r
}

// Clients with and without batching see the same roster while a room grows large and shrinks again.
func TestLargeRoomBatchesChanges(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		grouped := func(name string) *person {
			return s.Connect(t, client.ConnectParams{Name: name, Groups: true}).In("talk")
		}
		host := s.Guest(t, "Host").In("talk")
		early, removed := grouped("Early"), grouped("Removed")
		var late *person
		var crowd []*person
		for i := range 40 {
			p := s.Connect(t, client.ConnectParams{Name: fmt.Sprint("Guest ", i), Groups: i%2 == 0}).In("talk")
			if i%3 == 0 {
				p.MustUpdate(client.Change{Hand: new(true)})
			}
			if i == 30 {
				late = grouped("Late")
			}
			crowd = append(crowd, p)
		}
		host.MustModerate(client.Order{Participant: removed.ID(), Action: "remove"})
		removed.WantClosed(client.CloseRemoved)
		last := testclient.Received[client.ParticipantsEvent](removed, "participants")
		require.Equal(t, []client.Departure{{ID: removed.ID(), Reason: "removed"}}, last[len(last)-1].Left)
		for _, p := range crowd[:35] {
			p.MustLeave()
		}
		crowd[39].MustUpdate(client.Change{Hand: new(true)})
		time.Sleep(time.Minute) // batches are sent periodically
		for _, p := range []*person{host, early, late} {
			r := rosterOf(t, p)
			require.Len(t, r.people, 8, p.Hello.User.Name)
			require.True(t, r.people[crowd[39].ID()].Hand)
			require.Equal(t, p != host, r.groups > 0)
		}
	})
}
