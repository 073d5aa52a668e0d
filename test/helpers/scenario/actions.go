package scenario

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Resume connects with the resume token of an earlier connection.
func Resume(s *inprocess.Server, p *testclient.Person) *testclient.Person {
	p.T.Helper()
	again := s.Connect(p.T, client.ConnectParams{Resume: p.Hello.Resume})
	require.True(p.T, again.Hello.Resumed)
	require.Equal(p.T, p.Hello.User, again.Hello.User)
	require.NotEqual(p.T, p.Hello.Resume, again.Hello.Resume)
	return again
}

// History returns the messages of the user's current room.
func History(p *testclient.Person) (texts []string) {
	p.T.Helper()
	messages, err := p.History(p.T.Context(), client.HistoryParams{})
	require.NoError(p.T, err)
	for _, m := range messages {
		texts = append(texts, m.Text)
	}
	return texts
}

// Invite creates an invitation to the user's current room.
func Invite(p *testclient.Person, ttl time.Duration) client.Invitation {
	p.T.Helper()
	invitation, err := p.Invite(p.T.Context(), ttl)
	require.NoError(p.T, err)
	return invitation
}

// ChangeRoom updates a persistent room's settings.
func ChangeRoom(by *testclient.Person, room string, to client.RoomSettings) client.LastingRoom {
	by.T.Helper()
	changed, err := by.ChangeRoom(by.T.Context(), room, to)
	require.NoError(by.T, err)
	return changed
}

// SetRole sets a user's role in a persistent room; "" removes it.
func SetRole(by *testclient.Person, room, user, role string) {
	by.T.Helper()
	require.NoError(by.T, by.SetRoomRole(by.T.Context(), room, user, role))
}

// AuditLog returns a room's whole audit log, newest first.
func AuditLog(p *testclient.Person, room string) (entries []string) {
	p.T.Helper()
	p.At.Settle() // audit entries are written asynchronously
	for before := 0; before != 1; {
		log, err := p.RoomLog(p.T.Context(), room, before)
		require.NoError(p.T, err)
		if len(log) == 0 {
			break
		}
		for _, e := range log {
			entries = append(entries, e.By.ID+" "+e.Action+" "+e.Target.Name+" "+e.Detail)
			before = e.ID
		}
	}
	return entries
}

// MovableGuest connects a guest whose client supports moves.
func MovableGuest(t *testing.T, s *inprocess.Server, name string) *testclient.Person {
	t.Helper()
	return s.Connect(t, client.ConnectParams{Name: name, Moves: true})
}

// Move has a host move participants, and returns the outcomes.
func Move(by *testclient.Person, p client.MoveParams) client.MoveResult {
	by.T.Helper()
	result, err := by.Move(by.T.Context(), p)
	require.NoError(by.T, err)
	return result
}

// JoinVoiceWhisper waits for the invitation to a voice whisper and accepts it without connecting media.
func JoinVoiceWhisper(p *testclient.Person, a client.Aside) {
	p.T.Helper()
	p.WantVoiceWhisper(a.ID, func(client.Aside) bool { return true })
	p.MustCall("join_aside", map[string]any{"aside": a.ID, "offer": media.Offer(1)}, nil)
}

// StartVoiceWhisper opens a voice whisper connection to some users.
func StartVoiceWhisper(p *testclient.Person, to ...string) client.Aside {
	p.T.Helper()
	var r client.AsideResult
	p.MustCall("aside", map[string]any{"to": to, "offer": media.Offer(1)}, &r)
	require.NotEmpty(p.T, r.Answer)
	return r.Aside
}

// WantState waits until the last update of a participant matches.
func WantState(observer *testclient.Person, id string, match func(client.Participant) bool) {
	observer.T.Helper()
	wait.Until(observer.T, "the participant's state", func() bool {
		for _, e := range slices.Backward(testclient.Received[client.ParticipantEvent](observer, "participant_updated")) {
			if e.Participant.ID == id {
				return match(e.Participant)
			}
		}
		return false
	})
}

// Posts returns the newest posts of a conversation.
func Posts(who *testclient.Person, conversation string) []client.Post {
	who.T.Helper()
	posts, err := who.Posts(wait.Context(who.T), client.PostsParams{Conversation: conversation, Limit: 200})
	require.NoError(who.T, err)
	return posts
}
