package media

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/prompt"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestRecordingEndsWhenItsStarterIsBanned(t *testing.T) {
	t.Parallel()
	s := newRecordingStudio(t)
	mira := s.member(t)
	record(mira, true)
	s.awaitSpeech(t, s.host)
	scenario.SetRole(s.boss, s.room, mira.User(), "banned")
	require.NotEmpty(t, recorded(s.host).Recording.Speakers)
}

func TestVoiceWhisperDoesNotReachARoomThatBansItsSender(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host, troll := s.Member(t, "host", nil), s.Member(t, "troll", nil).In("elsewhere")
	host.MustMakeRoom(tea, client.RoomSettings{})
	bea := s.Member(t, "bea", nil).In(tea)
	a := startWhisperRoom(troll, "bea")
	scenario.JoinVoiceWhisper(bea, a)
	scenario.SetRole(host, tea, "troll", "banned")
	bea.WantVoiceWhisper(a.ID, isEnded)
	require.Equal(t, 404, bea.ErrorCode("join_aside", object{"aside": a.ID, "offer": media.Offer(1)}))
}

func TestMovedCallerLeavesWithWhoeverInvitedThem(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.In(tea)
	o.host.MustMakeRoom("club", client.RoomSettings{})
	issued, err := o.Member(t, "bea", testclient.Grants{"role": "host"}).In(tea).SetDialIn(wait.Context(t), tea, true)
	require.NoError(t, err)
	o.pin = issued.PIN
	c := o.join("+15550101234")
	scenario.Move(o.host, client.MoveParams{Room: "club", Users: []string{c.User}})
	c.wantPrompts(prompt.Moved)

	backend := o.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	// Nothing but its call makes a phone known to a moderator outside its room.
	timeout := object{"user": c.User, "duration": time.Minute.Milliseconds()}
	require.NoError(t, backend.Call(wait.Context(t), "timeout", timeout, nil))
	require.NoError(t, backend.Call(wait.Context(t), "ban_user", object{"user": "bea"}, nil))
	c.wantFarewell(prompt.Removed)
}

func TestReportOfAStreamIsAboutItsCreator(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := streamKey(s.host)
	publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	mod := s.Member(t, "mod", testclient.Grants{"admin": true})
	s.Member(t, "bea", nil).In(tea).MustCall("report", object{"user": key.Key.User, "reason": "loud"}, nil)
	page, err := mod.Reports(wait.Context(t), client.ReportsParams{})
	require.NoError(t, err)
	require.Equal(t, s.host.User(), page.Reports[0].User.ID)
	require.NoError(t, mod.SetTimeout(wait.Context(t), key.Key.User, time.Minute))
}

func TestRoomListShowsThatAnEmptyRoomIsBroadcast(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		type list struct {
			Rooms []struct{ Broadcast struct{ Public bool } }
		}
		host, ben := s.Member(t, "host", nil), s.Member(t, "ben", testclient.Grants{"list": true})
		host.MustMakeRoom(tea, client.RoomSettings{})
		ben.MustCall("rooms", object{"watch": true}, nil)
		time.Sleep(2 * time.Second)
		setLink(host, true)
		testclient.Await(ben, "rooms", func(e list) bool { return len(e.Rooms) == 1 && e.Rooms[0].Broadcast.Public })
	})
}
