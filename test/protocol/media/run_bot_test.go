package media

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// testBot is a bot under RunBot, whose network the test controls.
type testBot struct {
	t        *testing.T
	owner    *testclient.Person
	user     string
	lobby    string // a conversation
	sessions chan botSession
	ended    chan error

	server  atomic.Pointer[inprocess.Server] // nil: unreachable
	mu      sync.Mutex
	sockets []*socket
}

// botSession is what Answer is called with.
type botSession struct {
	*client.Client

	ctx context.Context //nolint:containedctx // the test watches it
}

// socket loses what the server sends once it is silenced.
type socket struct {
	net.Conn

	silenced atomic.Bool
}

func (s *socket) Read(b []byte) (int, error) {
	for {
		if n, err := s.Conn.Read(b); err != nil || !s.silenced.Load() {
			return n, err
		}
	}
}

func startBot(t *testing.T, s *inprocess.Server) *testBot {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	b := &testBot{t: t, owner: s.Owner(t, link), sessions: make(chan botSession, 1), ended: make(chan error, 1)}
	made := b.owner.MustMakeBot("Gramophone")
	b.user, b.lobby = made.Bot.ID, b.owner.MustMakeRoom("lobby", client.RoomSettings{}).Conversation
	b.server.Store(s)
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	var running sync.WaitGroup
	running.Go(func() {
		b.ended <- client.RunBot(ctx, client.BotProgram{
			URL:      s.URL,
			Token:    made.Token,
			Commands: map[string]string{"hello": "Greets"},
			Options:  client.Options{NetDial: b.dial},
			Answer: func(ctx context.Context, bot *client.Client, _ client.CommandEvent) {
				b.sessions <- botSession{bot, ctx}
			},
		})
	})
	t.Cleanup(func() { stop(); running.Wait() })
	return b
}

func (b *testBot) dial(ctx context.Context, network, address string) (net.Conn, error) {
	s := b.server.Load()
	if s == nil {
		return nil, errors.New("network is unreachable")
	}
	conn, err := s.NetDial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sockets = append(b.sockets, &socket{Conn: conn})
	return b.sockets[len(b.sockets)-1], nil
}

func (b *testBot) socket() *socket {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.sockets[len(b.sockets)-1]
}

// session sends a command, and returns what Answer got.
func (b *testBot) session() botSession {
	b.t.Helper()
	b.owner.WantCommand(b.lobby, "hello")
	b.owner.MustPost(b.lobby, "/hello")
	return wait.Receive(b.t, "the command", b.sessions)
}

// play starts a song, and returns the result of PlayIn.
func (b *testBot) play(bot botSession, room string, song io.Reader) <-chan error {
	ended, done := make(chan error, 1), make(chan struct{})
	ctx, stop := context.WithCancel(bot.ctx)
	go func() { defer close(done); ended <- bot.PlayIn(ctx, room, song) }()
	b.t.Cleanup(func() { stop(); <-done })
	return ended
}

// wantState waits until p's room reports the bot's next state.
func (b *testBot) wantState(p *testclient.Person, state string, after int) client.ParticipantEvent {
	b.t.Helper()
	return testclient.Await(p, "participant_updated", func(e client.ParticipantEvent) bool {
		return e.Participant.User == b.user && e.Participant.State == state && e.Version > after
	})
}

func TestBotKeepsPlayingAcrossALostConnection(t *testing.T) {
	t.Parallel()
	b := startBot(t, inprocess.Start(t, nil))
	audience, bot := b.owner.JoinAsAudience("tea"), b.session()
	b.play(bot, "tea", longSong(t))
	version := 0
	for range 2 {
		audience.WantMore(5)
		s := b.server.Swap(nil)
		require.NoError(t, b.socket().Close())
		version = b.wantState(b.owner, "reconnecting", version).Version
		b.server.Store(s)
		version = b.wantState(b.owner, "active", version).Version
	}
	audience.WantMore(5)
	frames := audience.Frames()
	require.Equal(t, numbers(frames[0] + len(frames))[frames[0]:], frames)
	require.Empty(t, testclient.Received[any](b.owner, "participant_left"))
	require.Same(t, bot.Client, b.session().Client)
}

func TestBotKeepsPlayingAcrossAServerRestart(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	b := startBot(t, s)
	before := b.owner.JoinAsAudience("tea")
	b.play(b.session(), "tea", longSong(t))
	before.WantMore(5)
	s = s.Restart(t, nil)
	after := s.Guest(t, "Ada").JoinAsAudience("tea")
	b.server.Store(s)
	after.WantMore(5)
	require.Greater(t, after.Frames()[0], slices.Max(before.Frames()))
}

func TestBotFollowsAMoveAndKeepsPlaying(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	b := startBot(t, s)
	ada := s.Guest(t, "Ada")
	tea, garden := b.owner.JoinAsAudience("tea"), ada.JoinAsAudience("garden")
	ended := b.play(b.session(), "tea", longSong(t))
	tea.WantMore(5)
	moved, err := b.owner.Move(t.Context(), client.MoveParams{Room: "garden", Users: []string{b.user}})
	require.NoError(t, err)
	require.Len(t, moved.Moved, 1, "%+v", moved)
	garden.WantMore(5)
	require.Greater(t, garden.Frames()[0], slices.Max(tea.Frames()))

	// A moderator's removal ends the song for good.
	ada.MustModerate(client.Order{User: b.user, Action: "remove"})
	require.Error(t, wait.Receive(t, "the end of playback", ended))
}

func TestBotStaysMutedWhenItIsMoved(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		b := startBot(t, s)
		ada, bot := s.Guest(t, "Ada").In("garden"), b.session()
		b.owner.In("tea")
		_, err := bot.Join(t.Context(), client.JoinParams{Room: "tea"})
		require.NoError(t, err)
		b.owner.MustModerate(client.Order{User: b.user, Action: "mute"})
		_, err = b.owner.Move(t.Context(), client.MoveParams{Room: "garden"})
		require.NoError(t, err)
		arrived := testclient.Await(ada, "participant_joined", func(client.ParticipantEvent) bool { return true })
		require.True(t, arrived.Participant.Muted)
		require.ErrorContains(t, bot.Respond(t.Context(), client.CommandEvent{Room: "tea"}, "for tea"),
			"no longer in tea")
	})
}

func TestBotSessions(t *testing.T) {
	for name, test := range map[string]func(*testing.T, *testBot, botSession){
		"an idle connection stays": func(t *testing.T, b *testBot, _ botSession) {
			first := b.socket()
			time.Sleep(10 * time.Minute)
			require.Same(t, first, b.socket())
		},
		"a silent connection is replaced, and a response is posted once": func(t *testing.T, b *testBot, bot botSession) {
			b.owner.MustOpenConversation(client.OpenParams{Room: "lobby"})
			b.socket().silenced.Store(true)
			require.NoError(t, bot.Respond(t.Context(), client.CommandEvent{Conversation: b.lobby}, "once"))
			require.Equal(t, b.owner.WantPost("once").Seq+1, b.owner.MustPost(b.lobby, "next").Seq)
			_, err := bot.Chat(t.Context(), "still here", "")
			require.NoError(t, err)
			require.Empty(t, testclient.Received[any](b.owner, "participant_left"))
		},
		"a move during an outage is followed": func(t *testing.T, b *testBot, bot botSession) {
			s := b.server.Swap(nil)
			ada := s.Guest(t, "Ada").In("garden")
			bot.Abort()
			b.wantState(b.owner, "reconnecting", 0)
			_, err := b.owner.Move(t.Context(), client.MoveParams{Room: "garden"})
			require.NoError(t, err)
			b.server.Store(s)
			testclient.Await(ada, "participant_joined",
				func(e client.ParticipantEvent) bool { return e.Participant.User == b.user })
		},
		"a leave during an outage is completed": func(t *testing.T, b *testBot, bot botSession) {
			s := b.server.Swap(nil)
			bot.Abort()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			require.ErrorIs(t, bot.LeaveRoom(ctx), context.DeadlineExceeded)
			b.server.Store(s)
			require.Equal(t, "left",
				testclient.Await(b.owner, "participant_left", func(client.LeftEvent) bool { return true }).Reason)
		},
		"a long outage ends the session": func(t *testing.T, b *testBot, bot botSession) {
			s := b.server.Swap(nil)
			bot.Abort()
			time.Sleep(3 * time.Minute)
			require.Error(t, bot.ctx.Err())
			b.server.Store(s)
			require.NotSame(t, bot.Client, b.session().Client)
			require.Len(t, testclient.Received[any](b.owner, "participant_joined"), 1)
		},
		"a removed bot does not rejoin": func(t *testing.T, b *testBot, bot botSession) {
			b.owner.MustModerate(client.Order{User: b.user, Action: "remove"})
			wait.Receive(t, "the session ends", bot.ctx.Done())
			require.Equal(t, client.CloseRemoved, client.CloseCode(bot.Err()))
			b.session()
			require.Len(t, testclient.Received[any](b.owner, "participant_joined"), 1)
		},
		"nor does one that was removed in an outage": func(t *testing.T, b *testBot, bot botSession) {
			s := b.server.Swap(nil)
			bot.Abort()
			b.wantState(b.owner, "reconnecting", 0)
			b.owner.MustModerate(client.Order{User: b.user, Action: "remove"})
			b.server.Store(s)
			wait.Receive(t, "the session ends", bot.ctx.Done())
			require.Equal(t, client.CloseRemoved, client.CloseCode(bot.Err()))
			require.Len(t, testclient.Received[any](b.owner, "participant_joined"), 1)
		},
		"one that was banned in an outage learns that": func(t *testing.T, b *testBot, bot botSession) {
			s := b.server.Swap(nil)
			bot.Abort()
			b.wantState(b.owner, "reconnecting", 0)
			b.owner.MustModerate(client.Order{User: b.user, Action: "ban"})
			b.server.Store(s)
			_, err := b.session().Join(t.Context(), client.JoinParams{Room: "tea"})
			require.ErrorContains(t, err, "banned")
			require.NoError(t, bot.Err())
		},
		"a revoked token ends RunBot": func(t *testing.T, b *testBot, _ botSession) {
			_, err := b.owner.ChangeBot(t.Context(), client.BotChange{User: b.user, Token: "none"})
			require.NoError(t, err)
			require.Equal(t, client.CodeUnauthorized, client.Code(wait.Receive(t, "RunBot returns", b.ended)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
				b := startBot(t, s)
				b.owner.In("tea")
				bot := b.session()
				_, err := bot.Join(t.Context(), client.JoinParams{Room: "tea"})
				require.NoError(t, err)
				test(t, b, bot)
			})
		})
	}
}
