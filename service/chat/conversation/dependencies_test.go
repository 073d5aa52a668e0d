package conversation

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/webhook"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

var errNotAdmitted = wire.Forbidden("not admitted")

// fakeRooms admits only ada.
type fakeRooms struct {
	Rooms

	persistent map[string]postdb.ID
}

func (r fakeRooms) ConversationOf(room string) (postdb.RoomConversation, bool) {
	id, ok := r.persistent[room]
	return postdb.RoomConversation{ID: id, Room: room, Retention: -1}, ok
}

func (fakeRooms) Admit(_ string, who identity.Identity, _ netip.Prefix) error {
	if who.User.ID != "ada" {
		return errNotAdmitted
	}
	return nil
}

// fakeInbox discards whispers.
type fakeInbox struct{ Inbox }

func (fakeInbox) AddInTx(context.Context, storage.Querier, []whisper.Whisper) error { return nil }

// fakeWebhooks records the rooms of new messages, and fails with err.
type fakeWebhooks struct {
	WebhookQueue

	rooms []string
	err   error
}

func (w *fakeWebhooks) QueueMessages(_ context.Context, _ storage.Querier, messages []webhook.StoredMessage) error {
	for _, m := range messages {
		w.rooms = append(w.rooms, m.Room)
	}
	return w.err
}

// storingService returns a Service that stores messages but delivers none.
func storingService(t *testing.T, cfg Config) *core {
	t.Helper()
	ctx, running := tasks.Group(t)
	cfg.Storage, cfg.Inbox = database.File(t), fakeInbox{}
	s := &core{Config: cfg, audience: newAudience()}
	s.store = postdb.New(ctx, postdb.Config{
		DB:            cfg.Storage,
		InTransaction: s.writeOutbox,
		Log:           slog.New(slog.DiscardHandler),
	}, running)
	return s
}

func createRoom(t *testing.T, s *core, name string) (id postdb.ID) {
	t.Helper()
	require.NoError(t, s.Storage.Write(t.Context(), func(q storage.Querier) (err error) {
		id, err = postdb.CreateRoom(t.Context(), q, name, -1)
		return err
	}))
	return id
}

func TestMayRead(t *testing.T) {
	t.Parallel()
	rooms := fakeRooms{persistent: make(map[string]postdb.ID)}
	s := storingService(t, Config{Rooms: rooms})
	tea, removed := createRoom(t, s, "tea"), createRoom(t, s, "removed")
	rooms.persistent["tea"] = tea
	direct, err := s.store.OpenDirect(t.Context(), person.Person{ID: "bob"}, person.Person{ID: "carol"})
	require.NoError(t, err)
	for _, c := range []struct {
		name, user   string
		conversation postdb.ID
		want         error
	}{
		{"admitted to the room", "ada", tea, nil},
		{"not admitted to the room", "bob", tea, errNotAdmitted},
		{"room is not in the catalog", "ada", removed, errNoConversation},
		{"member of a direct conversation", "bob", direct.ID, nil},
		{"direct conversation of others", "ada", direct.ID, errNoConversation},
		{"unknown conversation", "ada", direct.ID + 1, errNoConversation},
	} {
		from := caller.Caller{Identity: identity.Identity{User: identity.User{ID: c.user}}}
		require.Equal(t, c.want, s.MayRead(t.Context(), from, int64(c.conversation)), c.name)
	}
}

func TestWebhookIsQueuedInTheTransactionOfItsMessage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		webhooks *fakeWebhooks
		stored   int
	}{
		"no webhooks":   {nil, 1},
		"queued":        {&fakeWebhooks{}, 1},
		"queuing fails": {&fakeWebhooks{err: errors.New("broken")}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var cfg Config
			if c.webhooks != nil {
				cfg.WebhookQueue = c.webhooks
			}
			s := storingService(t, cfg)
			tea := createRoom(t, s, "tea")
			_, _, err := s.store.Append(postdb.Draft{
				Conversation: tea,
				From:         person.Person{ID: "ada"},
				Text:         "hello",
				Tag:          &pendingPost{scope: scope{kind: postdb.Room, room: "tea"}},
			}).Wait(t.Context())
			require.Equal(t, c.stored == 0, err != nil, "error: %v", err)
			posts, err := s.store.Posts(t.Context(), postdb.Query{Conversation: tea, Limit: 10})
			require.NoError(t, err)
			require.Len(t, posts, c.stored)
			if c.webhooks != nil {
				require.Contains(t, c.webhooks.rooms, "tea")
			}
		})
	}
}
