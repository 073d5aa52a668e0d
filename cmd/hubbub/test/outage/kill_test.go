package outage

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

var kills = flag.Int("kills", 12, "how often TestAcknowledgedMessageSurvivesKill kills for each kind of database")

// TestAcknowledgedMessageSurvivesKill repeatedly kills a server and its database while clients send messages. Clients
// retry until they get a response.
func TestAcknowledgedMessageSurvivesKill(t *testing.T) {
	t.Parallel()
	kills := tier.Choose(t, 3, 3, *kills)
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		testKills(t, kills, "--data="+t.TempDir(), nil)
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		postgres := database.NewPostgres(t)
		testKills(t, kills, "--database="+postgres.URL(), postgres)
	})
}

// testKills manages a database server only if Hubbub does not use SQLite.
func testKills(t *testing.T, kills int, where string, postgres *database.Postgres) {
	const writers = 4
	arguments := []string{where, "--limits=off", cli.TestKey}
	var now atomic.Pointer[cli.Server]
	now.Store(cli.StartServer(t, nil, arguments...))

	var stop atomic.Bool
	var answers atomic.Int64
	var writing sync.WaitGroup
	all := make([]*stubborn, writers)
	for i := range all {
		all[i] = &stubborn{
			T:        t,
			server:   &now,
			name:     fmt.Sprint("writer-", i),
			peer:     fmt.Sprint("writer-", i^1),
			answered: make(map[int]string),
		}
		writing.Go(func() {
			for n := 0; !stop.Load(); n++ {
				all[i].say(fmt.Sprint(all[i].name, " says ", n))
				answers.Add(1)
			}
		})
	}
	defer writing.Wait()
	defer stop.Store(true)

	for kill := range kills {
		before := answers.Load()
		wait.Until(t, fmt.Sprint("answers after kill ", kill), func() bool { return answers.Load() > before+3 })
		<-time.After(time.Duration(rand.IntN(20)) * time.Millisecond) // at an arbitrary point in their work
		// With a database server, the kills alternate: Hubbub, both, the database.
		killsDatabase, killsServer := postgres != nil && kill%3 != 0, postgres == nil || kill%3 != 2
		if killsDatabase {
			postgres.Kill()
		}
		if killsServer {
			now.Load().Signal(syscall.SIGKILL)
		}
		if killsDatabase {
			postgres.Restart()
		}
		if killsServer {
			now.Store(cli.StartServer(t, nil, arguments...))
		}
	}
	stop.Store(true)
	writing.Wait()
	for _, p := range all {
		p.check()
	}
}

// stubborn sends direct messages, retrying each until it is acknowledged.
type stubborn struct {
	*testing.T
	server       *atomic.Pointer[cli.Server]
	name, peer   string
	conversation string
	conn         *client.Client
	answered     map[int]string // messages by sequence number
}

// errWaits means that a message has no sequence number yet. Retrying is idempotent.
var errWaits = errors.New("the text waits for the database")

// try runs f with a connection until it succeeds.
func (s *stubborn) try(f func(context.Context, *client.Client) error) {
	deadline := time.Now().Add(4 * wait.Timeout)
	for {
		err := s.once(f)
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			s.Errorf("%s gets no response: %v", s.name, err)
			return
		}
		if errors.Is(err, errWaits) {
			<-time.After(300 * time.Millisecond)
			continue
		}
		if s.conn != nil {
			s.conn.Abort()
			s.conn = nil
		}
		<-time.After(10 * time.Millisecond)
	}
}

func (s *stubborn) once(f func(context.Context, *client.Client) error) (err error) {
	ctx, cancel := context.WithTimeout(
		context.Background(),
		10*time.Second,
	) // the final messages are sent after the test
	defer cancel()
	if s.conn == nil {
		if s.conn, err = client.Dial(ctx, s.server.Load().WebSocket(), client.Options{}); err != nil {
			return err
		}
		if _, err := s.conn.Connect(
			ctx, client.ConnectParams{Token: testclient.Token(s, s.name, nil), Conversations: true},
		); err != nil {
			return err
		}
	}
	if s.conversation == "" {
		c, err := s.conn.OpenConversation(ctx, client.OpenParams{User: s.peer})
		if err != nil {
			return err
		}
		s.conversation = c.ID
	}
	return f(ctx, s.conn)
}

func (s *stubborn) say(text string) {
	s.try(func(ctx context.Context, c *client.Client) error {
		r, err := c.Post(ctx, client.PostParams{Conversation: s.conversation, Text: text, Nonce: text})
		if err == nil && r.Seq == 0 {
			return errWaits
		}
		if err == nil {
			s.answered[r.Seq] = text
		}
		return err
	})
}

// check reads the whole conversation.
func (s *stubborn) check() {
	s.Helper()
	last, seen := 0, make(map[string]int)
	for more := true; more; {
		s.try(func(ctx context.Context, c *client.Client) error {
			posts, err := c.Posts(ctx, client.PostsParams{Conversation: s.conversation, After: &last, Limit: 200})
			for _, p := range posts {
				last++
				require.Equal(s, last, p.Seq)
				require.NotContains(s, seen, p.Text)
				seen[p.Text] = p.Seq
			}
			more = len(posts) > 0 || err != nil
			return err
		})
	}
	for seq, text := range s.answered {
		require.Equal(s, seq, seen[text], text)
	}
	s.Logf("%s got %d responses; the conversation has %d posts", s.name, len(s.answered), last)
}
