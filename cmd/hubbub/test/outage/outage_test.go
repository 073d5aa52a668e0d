package outage

import (
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// TestServiceContinuesDuringDatabaseOutage joins, talks and chats while the database is down and while it hangs.
func TestServiceContinuesDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	t.Run("dead", func(t *testing.T) {
		t.Parallel()
		postgres := database.NewPostgres(t)
		testOutage(t, postgres, postgres.Kill, postgres.Restart)
	})
	t.Run("silent", func(t *testing.T) {
		t.Parallel()
		postgres := database.NewPostgres(t)
		testOutage(t, postgres, postgres.Hang, postgres.Resume)
	})
}

// TestStartsWithUnavailableDependencies starts with PostgreSQL, Redis and S3 all down. Guests can connect, and the rest
// recovers automatically.
func TestStartsWithUnavailableDependencies(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	postgres.Kill()
	unreachable := cli.ClosedAddress(t)
	s := cli.StartServer(t, nil, "--database="+postgres.URL(), "--redis=redis://"+unreachable,
		"--files=s3+http://key:secret@"+unreachable+"/files", "--allow-guests", cli.TestKey)
	for url, want := range map[string]int{s.URL + "/": 200, s.Admin + "/readyz": 200, s.URL + "/v1/home": 200, s.URL + "/v1/door?room=tea": 503} {
		status, body := cli.Get(t, url)
		require.Equal(t, want, status, "%s: %s", url, body)
	}
	require.Equal(t, 503, s.ConnectErrorCode(t, client.ConnectParams{Token: testclient.Token(t, "ada", nil)}),
		"she may be banned")
	require.ErrorContains(t, s.Guest(t, "Gus").TryJoin("tea"), "database unavailable")
	_, metrics := cli.Get(t, s.Admin+"/metrics")
	require.Contains(t, metrics, "\nhubbub_database_up 0\n")
	require.Contains(t, metrics, "\nhubbub_s3_up 0\n")
	wait.Until(t, "Redis is reported as unavailable", func() bool {
		_, metrics = cli.Get(t, s.Admin+"/metrics")
		return strings.Contains(metrics, "\nhubbub_redis_up 0\n")
	})
	var status struct {
		Nodes []struct{ Unreachable []string }
	}
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	require.NoError(t, backend.Call(wait.Context(t), "server_status", nil, &status))
	require.Equal(t, []string{"redis", "s3"}, status.Nodes[0].Unreachable)

	postgres.Restart()
	require.Contains(t, s.OwnersLink(), s.URL+"/join#")
	wait.Until(t, "the bans are loaded", func() bool {
		return s.ConnectErrorCode(t, client.ConnectParams{Token: testclient.Token(t, "ada", nil)}) == 0
	})
	ada := s.Reader(t, "ada")
	wait.Success(t, "a persistent room", func() error {
		_, err := ada.MakeRoom(wait.Context(t), "tea", client.RoomSettings{})
		return err
	})
	wait.Success(t, "a join", func() error { return ada.TryJoin("tea") })
	require.Zero(t, s.Signal(syscall.SIGTERM))
}

func TestShutdownNamesBanThatWasNotStored(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	s := cli.StartServer(t, nil, "--database="+postgres.URL(), "--audit-retention=off", cli.TestKey)
	ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	ada.In("tea")
	bea.In("tea")
	postgres.Kill()
	ada.MustModerate(client.Order{Action: "ban", Participant: bea.ID()})
	require.Equal(t, cli.ExitFailed, s.Signal(syscall.SIGTERM))
	require.Regexp(
		t,
		`"msg":"moderation decision was not persisted".*"room":"tea","action":"ban","user":"bea"`,
		s.Logged(),
	)
	require.Regexp(t, `"msg":"shutdown lost data".*moderation decisions: 1`, s.Logged())
}

// With a database that hangs, the shutdown always interrupts an attempt to store the buffered message.
func TestShutdownCountsMessageWhoseRetryItInterrupts(t *testing.T) {
	t.Parallel()
	for name, isOpen := range map[string]bool{"in a conversation": true, "before the conversation": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			postgres := database.NewPostgres(t)
			s := cli.StartServer(t, nil, "--database="+postgres.URL(), cli.TestKey)
			ada, _ := s.Reader(t, "ada"), s.Reader(t, "bea")
			send := func() { ada.MustWhisper("bea", "hello") }
			if isOpen {
				between := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
				send = func() {
					_, err := ada.Post(wait.Context(t), client.PostParams{Conversation: between, Text: "hello"})
					require.NoError(t, err)
				}
				send()
			}
			postgres.Hang()
			send()
			require.Equal(t, cli.ExitFailed, s.Signal(syscall.SIGTERM))
			require.Regexp(t, `"msg":"shutdown lost data".*messages: 1`, s.Logged())
		})
	}
}

// TestExitsWhenDatabaseRefusesConnection distinguishes misconfiguration from an outage: the exit code stops systemd
// from restarting.
func TestExitsWhenDatabaseRefusesConnection(t *testing.T) {
	t.Parallel()
	url := database.PostgresURL(t)
	name := regexp.MustCompile(`/test\d+\?`)
	for says, wrong := range map[string]string{
		`database "nowhere" does not exist`: name.ReplaceAllString(url, "/nowhere?"),
		`role "stranger" does not exist`:    strings.Replace(url, "hubbub@", "stranger:secret@", 1),
	} {
		r := cli.Run(t, []string{"HUBBUB_DATABASE=" + wrong}, cli.Serving()...)
		r.WantRefusal(t, cli.ExitConfig, says)
		require.NotContains(t, r.Stderr, "secret")
	}
}

func testOutage(t *testing.T, postgres *database.Postgres, end, resume func()) {
	s := cli.StartServer(t, nil, "--database="+postgres.URL(), cli.TestKey)
	ada, bea, cem := s.Reader(t, "ada"), s.Reader(t, "bea"), s.Reader(t, "cem")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	between := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
	ada.In("tea")
	bea.In("tea")
	write := func(text string) client.PostReceipt {
		r, err := ada.Post(wait.Context(t), client.PostParams{Conversation: between, Text: text})
		require.NoError(t, err)
		return r
	}
	require.Equal(t, 1, write("before").Seq)
	bea.WantPost("before")

	end()
	asked := make(chan error, 1)
	go func() { asked <- cem.Call(t.Context(), "search", map[string]any{"text": "before"}, nil) }()
	dan := s.Reader(t, "dan").In("tea")
	require.Len(t, dan.Joined.Room.Participants, 3)

	// Messages reach connected users, and senders learn that they are not persisted yet.
	first := write("first")
	require.Zero(t, first.Seq)
	require.Equal(t, first.Pending, bea.WantPost("first").Pending)
	require.NotEmpty(t, write("second").Pending)
	require.Zero(t, dan.MustChat("hello room").Seq)
	bea.WantPost("hello room")
	dan.MustWhisper("bea", "psst")
	testclient.Await(bea, "whisper", func(w client.Whisper) bool { return w.Text == "psst" })
	bea.MustDecline(ada.MustRing("bea", "audio").ID)
	require.ErrorContains(t, wait.Receive(t, "the search response", asked), "503")

	resume()
	kept := func(kind, text string) client.Post {
		return testclient.Await(bea, "post", func(e client.PostEvent) bool {
			return e.Post.Kind == kind && e.Post.Text == text && e.Post.Seq > 0
		}).Post
	}
	require.Equal(t, first.Pending, kept("text", "first").Pending)
	require.Equal(t, "dan", kept("text", "psst").From.ID)
	kept("call", "")
	var texts []string
	for _, p := range scenario.Posts(bea, between) {
		texts = append(texts, p.Kind+" "+p.Text)
	}
	require.Equal(t, []string{"text before", "text first", "text second", "call "}, texts)
}
