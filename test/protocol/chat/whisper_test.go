package chat

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster/sharedstore"
	"hubbub/server"
	"hubbub/server/redisstore"
	"hubbub/service/chat/whisper"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/redis"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestWhisperIsDeliveredOnAck(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada"), s.WithAcks().Guest(t, "Bea")
		text := "只给你 \U0001f92b"
		r, err := ada.Whisper(t.Context(), bea.User(), text, "")
		require.NoError(t, err)
		require.Equal(t, "delivered", r.Status)
		require.Equal(
			t,
			[]client.Whisper{
				{ID: r.ID, From: ada.Hello.User, To: bea.User(), Text: text, Time: time.Now().UnixMilli()},
			},
			testclient.Received[client.Whisper](bea, "whisper"),
		)
		require.Empty(t, ada.ReceivedWhispers())

		var pending []*client.Pending // whispers arrive in send order
		var want []string
		for i := range 20 {
			want = append(want, fmt.Sprint(i))
			w, err := ada.Start("whisper", object{"to": bea.User(), "text": want[i]})
			require.NoError(t, err)
			pending = append(pending, w)
		}
		for _, w := range pending {
			require.NoError(t, w.Wait(t.Context(), nil))
		}
		require.Equal(t, want, bea.ReceivedWhispers()[1:])
	})
}

func TestUnackedWhisperIsStoredAfter2s(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Guest(t, "Ada"), s.Guest(t, "Bea")
		began := time.Now()
		waiting, err := ada.Start("whisper", object{"to": bea.User(), "text": "hello?"})
		require.NoError(t, err)
		ada.WantOpen() // other requests are served meanwhile
		require.Equal(t, began, time.Now())
		var r client.WhisperReceipt
		require.NoError(t, waiting.Wait(t.Context(), &r))
		require.Equal(t, "stored", r.Status)
		require.Equal(t, 2*time.Second, time.Since(began))
		bea.MustAck(0)
		require.Contains(t, []int{0, 404}, bea.ErrorCode("ack", object{"whisper": "never was"}))
		for _, to := range []string{"", "two words", "a/b"} {
			require.Equal(t, 400, ada.ErrorCode("whisper", object{"to": to, "text": "x"}), to)
		}
	})
}

func TestOfflineWhispersAreRedeliveredInOrderUntilAcked(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, began := s.Member(t, "ada", nil), time.Now()
		for i := range 5 {
			require.Equal(t, "stored", ada.MustWhisper("bea", fmt.Sprint(i)))
		}
		require.Equal(t, began, time.Now(), "the sender does not wait for an acknowledgement")
		bea := s.Member(t, "bea", nil)
		bea.WantWhispers("0", "1", "2", "3", "4")
		bea.MustAck(1)
		bea.MustAck(3)
		bea.MustLeave()
		s.WithAcks().Member(t, "bea", nil).WantWhispers("0", "2", "4")
		s.Member(t, "bea", nil).WantWhispers()
	})
}

// Pending whispers are in the database. Those between guests are stored only until delivery.
func TestPendingWhispersSurviveRestart(t *testing.T) {
	t.Run("guests", func(t *testing.T) {
		keys := func(cfg *server.Config) { cfg.ClusterKeys = [][]byte{[]byte("the key of guests' proofs")} }
		inprocess.Test(t, keys, func(t *testing.T, s *inprocess.Server) {
			ada, bea := s.Guest(t, "Ada"), s.Guest(t, "Bea")
			bea.MustLeave()
			require.Equal(t, "stored", ada.MustWhisper(bea.User(), "one"))
			require.Equal(t, "stored", ada.MustWhisper(bea.User(), "two"))
			s = s.Restart(t, keys)
			back := client.ConnectParams{Name: "Bea", Guest: bea.Hello.Guest}
			again := s.Connect(t, back)
			again.WantWhispers("one", "two")
			again.MustAck(0)
			s = s.Restart(t, keys)
			s.WithAcks().Connect(t, back).WantWhispers("two")
			s.Connect(t, back).WantWhispers()
		})
	})
	t.Run("members", func(t *testing.T) {
		inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
			require.Equal(t, "stored", s.Member(t, "ada", nil).MustWhisper("bea", "one"))
			s.Restart(t, scenario.TokensOnly).Member(t, "bea", nil).WantWhispers("one")
		})
	})
}

func TestWhisperReachesAllDevicesAndOneAckSuffices(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, one := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		s.WithAcks().Member(t, "bea", nil)
		require.Equal(t, "delivered", ada.MustWhisper("bea", "both of you"))
		one.WantWhispers("both of you")
		one.MustAck(0) // again, and late
		s.Member(t, "bea", nil).WantWhispers()
	})
}

func TestWhisperNonceDeduplicatesPerRecipient(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		known := make(map[string]bool)
		for _, to := range []string{"bea", "cem", "bea", "cem"} {
			r, err := ada.Whisper(t.Context(), to, "for "+to, "n1")
			require.NoError(t, err)
			known[r.ID] = true
		}
		require.Len(t, known, 2)
		s.Member(t, "bea", nil).WantWhispers("for bea")
		s.Member(t, "cem", nil).WantWhispers("for cem")
	})
}

func TestInboxQuotaIsolatesFloodingAddress(t *testing.T) {
	small := func(cfg *server.Config) { // as in a cluster without a shared database
		scenario.TokensOnly(cfg)
		cfg.Inbox = whisper.NewDatabase(cfg.Storage, whisper.Limits{PerUser: 100, Age: time.Hour, Bytes: 1 << 20},
			time.Now)
		cfg.Unlimited, cfg.Storage = true, nil
	}
	inprocess.Test(t, small, func(t *testing.T, s *inprocess.Server) {
		mallory := s.From("203.0.113.66").Member(t, "mallory", nil)
		stored := 0
		for ; mallory.ErrorCode("whisper", object{"to": testclient.Unique("nobody"), "text": scenario.LongText}) == 0; stored++ {
			require.Less(t, stored, 100, "requests are unbounded")
		}
		other := s.From("203.0.113.7")
		ada, bea := other.Member(t, "ada", nil), other.WithAcks().Member(t, "bea", nil)
		require.Equal(t, "stored", ada.MustWhisper("absent", "still here"))
		require.Equal(t, "delivered", ada.MustWhisper("bea", "one"))
		other.Member(t, "absent", nil).WantWhispers("still here")

		// The flooder's whispers cannot be stored, but connected recipients still get them.
		require.Equal(t, "delivered", mallory.MustWhisper("bea", "two"))
		bea.WantWhispers("one", "two")
		// This one is neither acknowledged nor stored.
		require.Equal(t, 503, mallory.ErrorCode("whisper", object{"to": "ada", "text": scenario.LongText}))
		require.Len(t, ada.ReceivedWhispers(), 1)
	})
}

// flakyInbox is an inbox that can be made unavailable or slow to read.
type flakyInbox struct {
	whisper.Inbox

	away atomic.Bool
	slow time.Duration
}

func (i *flakyInbox) configure(cfg *server.Config) {
	scenario.TokensOnly(cfg)
	i.Inbox = whisper.NewDatabase(cfg.Storage, whisper.DefaultLimits(), time.Now)
	cfg.Inbox, cfg.Storage = i, nil
}

func (i *flakyInbox) Store(ctx context.Context, w whisper.Whisper) (whisper.Deposit, error) {
	if i.away.Load() {
		return whisper.Deposit{}, sharedstore.ErrUnavailable
	}
	return i.Inbox.Store(ctx, w)
}

func (i *flakyInbox) Pending(ctx context.Context, user string) ([]whisper.Whisper, error) {
	if i.away.Load() {
		return nil, sharedstore.ErrUnavailable
	}
	time.Sleep(i.slow)
	return i.Inbox.Pending(ctx, user)
}

func TestWhisperOrderSurvivesAckDuringInboxRead(t *testing.T) {
	inprocess.Test(t, (&flakyInbox{slow: time.Second}).configure, func(t *testing.T, s *inprocess.Server) {
		ada, laptop := s.Member(t, "ada", nil), s.WithAcks().Member(t, "bea", nil)
		require.Equal(t, "delivered", ada.MustWhisper("bea", "the laptop has read the inbox"))
		phone := s.Member(t, "bea", nil)
		require.Equal(t, "delivered", ada.MustWhisper("bea", "one"))
		laptop.MustLeave()
		time.Sleep(time.Millisecond) // whispers are ordered by timestamp
		require.Equal(t, "stored", ada.MustWhisper("bea", "two"))
		phone.WantWhispers("one", "two")
	})
}

func TestWhispersAreDeliveredDuringInboxOutage(t *testing.T) {
	inbox := new(flakyInbox)
	inprocess.Test(t, inbox.configure, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		require.Equal(t, "stored", ada.MustWhisper("bea", "before"))
		inbox.away.Store(true)
		bea := s.WithAcks().Member(t, "bea", nil)
		for range 2 { // a client that lost the response retries
			r, err := ada.Whisper(t.Context(), "bea", "meanwhile", "n1")
			require.NoError(t, err)
			require.Equal(t, "delivered", r.Status)
		}
		require.Equal(t, 503, ada.ErrorCode("whisper", object{"to": "nobody", "text": "are you there?"}))
		bea.WantWhispers("meanwhile")
		inbox.away.Store(false)
		bea.WantWhispers("meanwhile", "before")
		require.Equal(t, "delivered", ada.MustWhisper("bea", "after"))
		s.Member(t, "bea", nil).WantWhispers()
	})
}

// The previous release stored them in Redis even with a database.
func TestLegacyRedisWhispersAreDelivered(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	const partition, network, name = "hubbub:{whispers:3}:", "203.0.113.1/32", "bea\none"
	deadline := time.Now().Add(time.Hour).UnixMilli()
	redis.Do(
		t,
		r,
		"HSET",
		partition+"records",
		"bytes",
		1200,
		"last",
		1,
		name,
		fmt.Sprintf("000000000000001\n1200\n%d\n0\n%s\nada\n", deadline, network)+
			`{"id":"one","from":"ada","from_name":"Ada","to":"bea","text":"from before","origin":"n1","time":"2026-12-20T10:00:00.5Z","network":"203.0.113.1/32"}`,
	)
	for _, entry := range []string{
		"waiting bea\nnetwork " + network + "\n000000000000001\none",
		"network " + network + "\nwaiting 000000000000001\n" + name,
		"user ada\nwaiting 000000000000001\n" + name,
	} {
		redis.Do(t, r, "ZADD", partition+"queues", 0, entry)
	}
	redis.Do(t, r, "ZADD", partition+"accounts", 1200, "network "+network, 1200, "user ada")
	redis.Do(t, r, "ZADD", partition+"deadlines", deadline, name)

	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Inbox = redisstore.NewInbox(r, whisper.SharedLimits(), time.Now)
	})
	require.Equal(t, "stored", s.Member(t, "ada", nil).MustWhisper("bea", "from now"))
	bea := s.Member(t, "bea", nil)
	bea.WantWhispers("from before", "from now")
	bea.MustAck(0)
	s.Member(t, "bea", nil).WantWhispers("from now")
}
