package chat

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// unread returns a user's unread count per conversation.
func unread(p *person) (counts []int) {
	p.T.Helper()
	listed, err := p.Conversations(p.T.Context())
	require.NoError(p.T, err)
	for _, c := range listed {
		counts = append(counts, c.Unread)
	}
	return counts
}

func TestDirectMessagesSyncAcrossDevices(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, phone, bea := s.Reader(t, "ada"), s.Reader(t, "ada"), s.Reader(t, "bea")
		c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		require.Equal(t, "direct", c.Kind)
		require.Equal(t, 1, ada.MustPost(c.ID, "到了吗?").Seq)
		require.Equal(t, 2, ada.MustPost(c.ID, "I am here").Seq)
		require.Equal(t, c.ID, testclient.Received[client.ConversationEvent](bea, "conversation")[0].Conversation.ID)
		require.Equal(t, c.ID, bea.WantPost("到了吗?").Conversation)
		phone.WantPost("I am here")
		require.Equal(t, []int{2}, unread(bea))

		desk := s.Reader(t, "bea")
		bea.MustCall("read", object{"conversation": c.ID, "seq": 2}, nil)
		type read struct {
			Conversation string
			Seq, Unread  int
		}
		require.Equal(t, []read{{c.ID, 2, 0}}, testclient.Received[read](desk, "read"))
		posts, err := desk.Posts(t.Context(), client.PostsParams{Conversation: c.ID})
		require.NoError(t, err)
		require.Len(t, posts, 2)
		require.Equal(t, "ada", posts[0].From.ID)

		// Calls appear in the conversation too.
		bea.MustDecline(ada.MustRing("bea", "audio").ID)
		post := testclient.Await(bea, "post", func(e client.PostEvent) bool { return e.Post.Kind == "call" }).Post
		require.Equal(t, "declined", post.Call.State)
		require.Equal(t, "ada", post.From.ID)
	})
}

func TestCallThatEndsWithTheServerIsInTheConversation(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
		bea.MustAccept(ada.MustRing("bea", "audio").ID)

		bea = s.Restart(t, scenario.TokensOnly).Reader(t, "bea")
		direct := bea.MustOpenConversation(client.OpenParams{User: "ada"})
		posts, err := bea.Posts(t.Context(), client.PostsParams{Conversation: direct.ID})
		require.NoError(t, err)
		require.Len(t, posts, 1)
		require.Equal(t, "ended", posts[0].Call.State)
	})
}

func TestWhispersAndDirectMessagesInteroperate(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		old := s.WithAcks().Member(t, "ada", nil) // a client without conversation support
		for i := range 40 {
			old.MustWhisper("bea", fmt.Sprint("waits ", i))
		}
		bea := s.Reader(t, "bea")
		require.Empty(t, bea.ReceivedWhispers(), "pending whispers appear in the conversation")
		require.Equal(t, []int{40}, unread(bea))
		old.MustWhisper("bea", "psst")
		post, notified := bea.WantPost("psst"), testclient.Received[client.Whisper](bea, "whisper")
		require.Len(t, notified, 1)
		require.Equal(t, []any{post.Conversation, post.Seq}, []any{notified[0].Conversation, notified[0].Seq})
		bea.MustPost(post.Conversation, "yes?")
		old.WantWhispers("yes?")
	})
}

func TestGuestWhispersAreNotPersisted(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada"), s.Guest(t, "Bea")
		ada.MustWhisper(bea.User(), "nobody will know")
		require.Zero(t, testclient.Received[client.Whisper](bea, "whisper")[0].Seq)
		require.Empty(t, unread(ada))
		require.Equal(t, 403, ada.ErrorCode("open_conversation", object{"user": bea.User()}))
	})
}

func TestMessageEditReactAndDelete(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
		c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		ada.MustPost(c.ID, "helo")
		require.Equal(t, 403, bea.ErrorCode("edit", object{"conversation": c.ID, "seq": 1, "text": "bye"}))
		ada.MustCall("edit", object{"conversation": c.ID, "seq": 1, "text": "hello"}, nil)
		require.NotZero(t, bea.WantPost("hello").Edited)
		bea.MustCall("react", object{"conversation": c.ID, "seq": 1, "emoji": "👋"}, nil)
		testclient.Await(ada, "post", func(e client.PostEvent) bool {
			return len(e.Post.Reactions) == 1 && e.Post.Reactions[0].Emoji == "👋" &&
				e.Post.Reactions[0].Users[0] == "bea"
		})
		require.NoError(t, bea.NotifyTyping(c.ID))
		require.Equal(t, "bea", testclient.Received[struct{ User client.User }](ada, "typing")[0].User.ID)
		ada.MustCall("delete", object{"conversation": c.ID, "seq": 1}, nil)
		require.Empty(t,
			testclient.Await(bea, "post", func(e client.PostEvent) bool { return e.Post.Deleted }).Post.Text)
		require.Equal(t, 2, ada.MustPost(c.ID, "again").Seq)

		// A user who was offline gets each message once, in its current state.
		changed, err := bea.Posts(t.Context(), client.PostsParams{Conversation: c.ID, Changed: new(0)})
		require.NoError(t, err)
		require.Len(t, changed, 2)
		require.True(t, changed[0].Deleted)
	})
}

// wantOutside checks that a user learns nothing about a conversation containing the secret "hush".
func wantOutside(p *person, conversation string, code int) {
	p.T.Helper()
	for method, params := range map[string]object{
		"posts": {}, "post": {"text": "let me in"}, "read": {"seq": 1}, "edit": {"seq": 1, "text": "x"},
		"delete": {"seq": 1},
		"react":  {"seq": 1, "emoji": "👀"}, "change_conversation": {"notify": "all"}, "search": {"text": "hush"},
	} {
		params["conversation"] = conversation
		require.Equal(p.T, code, p.ErrorCode(method, params), method)
	}
	found, _, err := p.Search(p.T.Context(), client.SearchParams{Text: "hush"})
	require.NoError(p.T, err)
	require.Empty(p.T, found)
}

// textsOf returns the texts of all messages that a user was notified of.
func textsOf(p *person) (texts []string) {
	p.T.Helper()
	for _, e := range testclient.Received[client.PostEvent](p, "post") {
		texts = append(texts, e.Post.Text)
	}
	return texts
}

func TestOtherUsersConversationsAreNotFound(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, eve := s.Reader(t, "ada"), s.Reader(t, "eve")
		s.Reader(t, "bea")
		c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		ada.MustPost(c.ID, "hush")
		wantOutside(eve, c.ID, 404)
		found, _, err := ada.Search(t.Context(), client.SearchParams{Text: "hush"})
		require.NoError(t, err)
		require.Len(t, found, 1)

		// A banned user gets nothing more from the room.
		ada.MustMakeRoom("tea", client.RoomSettings{})
		room, between := eve.MustOpenConversation(client.OpenParams{Room: "tea"}),
			ada.MustOpenConversation(client.OpenParams{User: "eve"})
		ada.MustPost(room.ID, "welcome")
		eve.WantPost("welcome")
		scenario.SetRole(ada, "tea", "eve", "banned")
		ada.MustPost(room.ID, "hush")
		ada.MustPost(room.ID, "hush about you", "eve")
		ada.MustPost(between.ID, "sorry")
		require.Equal(t, []string{"welcome", "sorry"}, textsOf(eve))
		wantOutside(eve, room.ID, 403)
		require.Equal(t, 403, eve.ErrorCode("open_conversation", object{"room": "tea"}))
		require.Len(t, unread(eve), 1)
	})
}

func TestGroupNotifiesMembershipChanges(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea, phone, cem := s.Reader(t, "ada"), s.Reader(t, "bea"), s.Reader(t, "bea"), s.Reader(t, "cem")
		mute := s.Connect(
			t,
			client.ConnectParams{
				Token:         testclient.Token(t, "mute", testclient.Grants{"whisper": "none"}),
				Conversations: true,
			},
		)
		group := ada.MustOpenConversation(client.OpenParams{Users: []string{"bea", "mute"}, Name: "Trip"})
		change := func(p *person, more object) int {
			more["conversation"] = group.ID
			return p.ErrorCode("change_conversation", more)
		}
		require.Equal(t, 403, change(mute, object{"add": []string{"cem"}}),
			"a user who may not whisper cannot add members")
		require.Equal(t, 400, change(mute, object{"notify": "now and then"}))
		require.Zero(t, change(bea, object{"add": []string{"cem"}}))
		testclient.Await(cem, "conversation",
			func(e client.ConversationEvent) bool { return len(e.Conversation.People) == 4 })
		ada.MustPost(group.ID, "to the sea")
		cem.WantPost("to the sea")

		// A former member and the group no longer see each other's activity.
		isGone := func(e client.ConversationEvent) bool { return e.Conversation.Left }
		require.Zero(t, change(bea, object{"leave": true}))
		testclient.Await(phone, "conversation", isGone)
		testclient.Await(ada, "conversation", func(e client.ConversationEvent) bool {
			return len(e.Conversation.People) == 3 && e.Conversation.Last > 0
		})
		require.Equal(t, 404, bea.ErrorCode("posts", object{"conversation": group.ID}))
		require.NoError(t, phone.NotifyTyping(group.ID))
		require.Empty(t, testclient.Received[any](ada, "typing"))
		require.NoError(t, ada.NotifyTyping(group.ID))
		ada.MustPost(group.ID, "then we three")
		require.Equal(t, []string{"to the sea"}, textsOf(phone))
		require.Empty(t, testclient.Received[any](phone, "typing"))
		require.Len(t, testclient.Received[any](cem, "typing"), 1)

		// The group is deleted on all devices when the last member leaves.
		other := s.Reader(t, "cem")
		for _, p := range []*person{ada, mute, cem} {
			require.Zero(t, change(p, object{"leave": true}))
		}
		testclient.Await(other, "conversation", isGone)
	})
}

// A client far exceeds its rate limit.
func TestMessagePagesAreChargedBySize(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		for range 45 {
			ada.MustPost(c.ID, scenario.LongText)
			time.Sleep(time.Second)
		}
		served := 0
		for ; ada.ErrorCode("posts", object{"conversation": c.ID, "limit": 200}) == 0; served++ {
			require.Less(t, served, 20, "requests are unbounded")
		}
		require.Positive(t, served)
		ada.WantOpen()
	})
}

func TestAttachmentsFollowMessageAccess(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea, old := s.Reader(t, "ada"), s.Reader(t, "bea"), s.Member(t, "bea", nil)
		get := func(p *person, id string) (string, error) {
			content, err := s.HTTPClient(p.Hello.Resume).Download(t.Context(), id)
			if err != nil {
				return "", err
			}
			all, err := io.ReadAll(content)
			require.NoError(t, err)
			return string(all), content.Close()
		}
		report := strings.Repeat("all is well\n", 100_000)
		file, err := s.HTTPClient(ada.Hello.Resume).Upload(t.Context(), "report.txt", bytes.NewReader([]byte(report)))
		require.NoError(t, err)
		_, err = get(bea, file)
		testclient.WantError(t, err, 404) // not yet attached to a message
		c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		posted, err := ada.Post(t.Context(), client.PostParams{Conversation: c.ID, Files: []string{file}})
		require.NoError(t, err)
		require.Equal(t, posted.Files, testclient.Received[client.PostEvent](bea, "post")[0].Post.Files)
		old.WantWhispers("📎 report.txt")
		content, err := get(bea, file)
		require.NoError(t, err)
		require.Equal(t, report, content)
		part, err := s.HTTPClient(bea.Hello.Resume).Request(t.Context(), http.MethodGet, "/v1/files/"+file, http.NoBody,
			http.Header{"Range": {"bytes=12-23"}})
		require.NoError(t, err)
		require.Equal(t, http.StatusPartialContent, part.StatusCode)
		require.NoError(t, part.Body.Close())
		_, err = get(s.Reader(t, "eve"), file)
		testclient.WantError(t, err, 404)
		ada.MustCall("delete", object{"conversation": c.ID, "seq": posted.Seq}, nil)
		_, err = get(ada, file)
		testclient.WantError(t, err, 404)
	})
}

func TestTokenUsersAreRegisteredOnFirstConnect(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, cem := s.Reader(t, "ada"), s.Reader(t, "cem")
		s.Reader(t, "bea")
		direct := ada.MustOpenConversation(client.OpenParams{User: "bea"})
		require.ElementsMatch(t, []client.User{{ID: "ada", Name: "Name of ada"}, {ID: "bea", Name: "Name of bea"}},
			direct.People)
		require.Len(t, ada.MustOpenConversation(client.OpenParams{Users: []string{"bea", "cem"}, Name: "Trio"}).People,
			3)
		require.Equal(t, 404,
			ada.ErrorCode("open_conversation", object{"users": []string{"bea", "nobody"}, "name": "Trio"}))

		court := ada.MustMakeRoom("court", client.RoomSettings{}).Conversation
		ada.MustPost(court, "cem!", "cem")
		all, err := cem.Conversations(t.Context())
		require.NoError(t, err)
		all = slices.DeleteFunc(all, func(c client.Conversation) bool { return c.ID != court })
		require.Len(t, all, 1)
		require.Equal(t, 1, all[0].Mentions)
		require.Equal(t, "cem!", all[0].Latest.Text)
	})
}

func TestUnopenedRoomUpdatesAreBatched(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
		court := ada.MustMakeRoom("court", client.RoomSettings{}).Conversation
		ada.In("court")
		bea.In("court")
		bea.MustCall("read", object{"conversation": court, "seq": ada.MustPost(court, "hello").Seq}, nil)
		require.Equal(t, []int{0}, unread(bea))
		bea.MustLeaveRoom()
		ada.MustPost(court, "are you there?")
		last := ada.MustPost(court, "bea?").Seq
		time.Sleep(10 * time.Second)
		notified := testclient.Received[client.ConversationEvent](bea, "conversation")
		require.Len(t, notified, 1)
		require.Equal(t, court, notified[0].Conversation.ID)
		require.Equal(t, last, notified[0].Conversation.Last)
	})
}

func TestNonceDeduplicatesDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Storage = database.Open(t, storage.Location{Postgres: postgres.URL()})
	})
	ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
	court := ada.MustMakeRoom("court", client.RoomSettings{}).Conversation
	ada.In("court")
	bea.In("court")
	say := func(p *person, text string) client.PostReceipt {
		t.Helper()
		r, err := p.Post(t.Context(), client.PostParams{Conversation: court, Text: text, Nonce: text})
		require.NoError(t, err)
		return r
	}
	require.Equal(t, 1, say(ada, "kept").Seq)
	bea.WantPost("kept")

	postgres.Kill()
	require.Equal(t, 1, say(ada, "kept").Seq, "the post was already acknowledged")
	first := say(ada, "once")
	require.NotEmpty(t, first.Pending)
	require.Equal(t, first, say(ada, "once"))
	require.Equal(t, first.Pending, bea.WantPost("once").Pending)
	require.Equal(t, say(bea, "yes").Pending, ada.WantPost("yes").Pending) // Bea has made no request in this room

	queued, err := ada.Whisper(t.Context(), "bea", "psst", "")
	require.NoError(t, err)
	require.True(t, queued.Unsaved, "%+v", queued)

	postgres.Restart()
	require.Equal(t, queued.ID, bea.WantPost("psst").Pending)
	for _, text := range []string{"once", "yes"} {
		testclient.Await(bea, "post", func(e client.PostEvent) bool { return e.Post.Text == text && e.Post.Seq > 0 })
	}
	require.Equal(t, 2, say(ada, "once").Seq)
	posts, err := bea.Posts(t.Context(), client.PostsParams{Conversation: court})
	require.NoError(t, err)
	require.Len(t, posts, 3)
}

func TestStoredWhispersReflectEdits(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		direct := ada.MustOpenConversation(client.OpenParams{User: "old"}).ID
		slip, typo := ada.MustPost(direct, "a secret by mistake").Seq, ada.MustPost(direct, "The tee is ready").Seq
		ada.MustCall("delete", object{"conversation": direct, "seq": slip}, nil)
		ada.MustCall("edit", object{"conversation": direct, "seq": typo, "text": "The tea is ready"}, nil)
		old := s.Member(t, "old", nil)
		old.WantWhispers("The tea is ready")
		require.Equal(t, typo, testclient.Received[client.Whisper](old, "whisper")[0].Seq)
	})
}

func TestOverlongValuesAreRejected(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		court := ada.MustMakeRoom("court", client.RoomSettings{}).Conversation
		for _, c := range []struct {
			method string
			params object
			code   int
		}{
			{"make_room", object{"name": "x", "topic": strings.Repeat("t", 201)}, 400},
			{"search", object{"text": strings.Repeat("t", 201)}, 400},
			{"search", object{"text": "tea", "before": "yesterday"}, 400},
			{"post", object{"conversation": court, "text": strings.Repeat("t", 4001)}, 413},
			{"posts", object{"conversation": court, "limit": 201}, 400},
			{"open_conversation", object{"users": []string{"ada"}, "name": strings.Repeat("n", 65)}, 400},
			{"posts", object{"conversation": "court"}, 404},
		} {
			require.Equal(t, c.code, ada.ErrorCode(c.method, c.params), c.method)
		}
	})
}
