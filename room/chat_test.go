package room_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
)

// say sends n messages as user.
func (s *script) say(user string, n int) {
	s.Helper()
	for range n {
		_, _, err := s.room.Chat(s.now, s.id(user), "hi", "")
		require.NoError(s, err)
	}
}

func seqs(messages []room.Message) []int {
	var all []int
	for _, m := range messages {
		all = append(all, m.Seq)
	}
	return all
}

func TestChat(t *testing.T) {
	s := newScript(t, testConfig())
	ana := s.joinAs(room.JoinRequest{User: "u-ana", Name: "Ana", Role: room.Speaker})
	m, repeated, err := s.room.Chat(s.now, ana.ID, "hello", "")
	want := room.Message{ID: "p2", Seq: 1, Participant: ana.ID, User: "u-ana", Name: "Ana", Text: "hello", Time: s.now}
	require.NoError(t, err)
	assert.True(t, !repeated && m == want, "sent %+v, %v; want %+v", m, repeated, want)
	s.join("ben")
	s.leave("u-ana")
	assert.Equal(t, []room.Message{want}, s.room.History(0, 0, 0), "after the sender left")
}

func TestHistory(t *testing.T) {
	for _, c := range []struct {
		said                 int
		before, after, limit int
		want                 []int
	}{
		{0, 0, 0, 0, nil},
		{3, 0, 0, 0, []int{1, 2, 3}},
		{4, 0, 0, 0, []int{1, 2, 3, 4}},
		{9, 0, 0, 0, []int{6, 7, 8, 9}}, // 4 are retained
		{9, 0, 0, 2, []int{8, 9}},
		{9, 8, 0, 0, []int{6, 7}},
		{9, 8, 0, 1, []int{7}},
		{9, 6, 0, 0, nil},
		{9, 100, 0, 1, []int{9}},
		{9, 0, 7, 0, []int{8, 9}},
		{9, 0, 6, 1, []int{7}},
		{9, 0, 2, 2, []int{6, 7}}, // what came before is gone
		{9, 0, 9, 0, nil},
		{9, 9, 6, 0, []int{7, 8}},
		{9, 9, 6, 1, []int{7}},
		{9, 7, 8, 0, nil},
		{9, 0, -1, 2, []int{6, 7}},
		{9, math.MinInt, 0, 1, []int{9}},
		{9, 0, math.MaxInt, 0, nil},
		{9, math.MaxInt, math.MinInt, math.MaxInt, []int{6, 7, 8, 9}},
	} {
		t.Run(fmt.Sprint(c.said, c.before, c.after, c.limit), func(t *testing.T) {
			s := newScript(t, testConfig(), "ana")
			s.say("ana", c.said)
			assert.Equal(t, c.want, seqs(s.room.History(c.before, c.after, c.limit)))
		})
	}
}

// A message sent to two diverged replicas with the same nonce is deduplicated by the merge.
func TestAdoptMessageDeduplicatesByNonce(t *testing.T) {
	s := newScript(t, testConfig())
	ana := s.join("ana")
	here, _, err := s.room.Chat(s.now, ana.ID, "hello", "n")
	require.NoError(t, err)
	there := room.MessageSnapshot{Message: here, Nonce: "n"}
	there.Message.ID = "another"
	m, added := s.room.AdoptMessage(there)
	assert.False(t, added, "the duplicate became message %d", m.Seq)
	for _, other := range []room.MessageSnapshot{
		{Message: room.Message{ID: "without", User: here.User}},
		{Message: room.Message{ID: "later", User: here.User}, Nonce: "n2"},
		{Message: room.Message{ID: "ben's", User: "ben"}, Nonce: "n"},
	} {
		_, added := s.room.AdoptMessage(other)
		assert.True(t, added, "%q was not adopted", other.Message.ID)
	}
}

// The oldest messages are evicted first, identically on all replicas.
func TestHistoryByteLimit(t *testing.T) {
	cfg := with(func(cfg *room.Config) { cfg.History, cfg.HistoryBytes = 1000, 10_000 })
	s := newScript(t, cfg)
	ana := s.join("ana")
	say := func(bytes int, nonce string) {
		t.Helper()
		_, repeated, err := s.room.Chat(s.now, ana.ID, strings.Repeat("x", bytes), nonce)
		require.True(t, err == nil && !repeated, "%t, %v", repeated, err)
	}
	for i := range 100 {
		say(1000, fmt.Sprint(i))
		require.LessOrEqual(t, s.room.HistorySize(), cfg.HistoryBytes, "after message %d", i+1)
	}
	kept := seqs(s.room.History(0, 0, 0))
	assert.True(t, len(kept) >= 6 && len(kept) <= 9 && kept[len(kept)-1] == 100,
		"of 100 messages of 1000 bytes, %v are retained in 10000", kept)
	assert.Equal(t, kept, seqs(room.Restore(s.room.Export(), cfg).History(0, 0, 0)), "retained by a copy")
	say(1000, "0") // the message with this nonce was evicted
	say(20_000, "")
	assert.Equal(t, []int{102}, seqs(s.room.History(0, 0, 0)), "after a message larger than the limit")
	for range 5 {
		say(100, "")
	}
	assert.Equal(t, []int{103, 104, 105, 106, 107}, seqs(s.room.History(0, 0, 0)))
	s.room.TrimHistory(s.room.HistorySize() / 2)
	assert.Equal(t, []int{106, 107}, seqs(s.room.History(0, 0, 0)), "after evicting more than half")
}
