package whisper_test

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/chat/whisper"
	"hubbub/test/clock"
	"hubbub/test/database"
)

// inbox is an inbox under test and its fake clock.
type inbox struct {
	whisper.Inbox

	t     *testing.T
	clock *clock.Clock
}

// inboxMaker returns an empty inbox that uses now as its clock.
type inboxMaker func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox

var inboxLimits = whisper.Limits{PerUser: 5, Age: time.Hour, Bytes: 1 << 20}

// testInbox is the conformance suite for whisper.Inbox. The total size limit is covered by testInboxSpace.
func testInbox(t *testing.T, open inboxMaker) {
	runInbox(t, open, inboxLimits, map[string]func(in *inbox){
		"keeps order and content": inboxKeepsOrder,
		"settles once":            inboxSettlesOnce,
		"limits a user, evicting the heaviest sender first": inboxBoundsUser,
		"expires old whispers":                              inboxExpires,
		"deduplicates":                                      inboxDeduplicates,
		"expires settled whispers":                          inboxForgetsSettled,
		"keeps the order when the clock is set back":        inboxClockSetBack,
	})
}

// testInboxSpace tests the total size limit. open must apply Limits.Bytes to all users together.
func testInboxSpace(t *testing.T, open inboxMaker) {
	limits := inboxLimits
	limits.Bytes = inboxSpace
	runInbox(t, open, limits, map[string]func(in *inbox){
		"is bounded":                            inboxBoundsAll,
		"is reclaimed from the heaviest sender": inboxSpaceIsShared,
		"is charged per user across networks":   inboxSpaceOfUser,
	})
}

func runInbox(t *testing.T, open inboxMaker, limits whisper.Limits, tests map[string]func(in *inbox)) {
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := clock.New()
			test(&inbox{Inbox: open(t, limits, c.Now), t: t, clock: c})
		})
	}
}

func newWhisper(to, id string) whisper.Whisper {
	return whisper.Whisper{
		ID: id, From: "ana", FromName: "Ana", To: to, Text: "psst " + id, Room: "lobby", Origin: "a",
		Time: time.Date(2026, 1, 2, 3, 4, 5, int(time.Millisecond), time.UTC),
	}
}

func (in *inbox) store(to string, ids ...string) {
	in.t.Helper()
	for _, id := range ids {
		_, err := in.Store(in.t.Context(), newWhisper(to, id))
		require.NoError(in.t, err, id)
	}
}

// send stores a whisper and reports whether it fit.
func (in *inbox) send(from, network, to, id string) bool {
	in.t.Helper()
	w := newWhisper(to, id)
	w.From = from
	if network != "" {
		w.Network = netip.MustParsePrefix(network)
	}
	_, err := in.Store(in.t.Context(), w)
	if err != nil {
		require.ErrorIs(in.t, err, whisper.ErrFull)
	}
	return err == nil
}

// settle settles a whisper and checks whether it was pending.
func (in *inbox) settle(user, id string, was bool) {
	in.t.Helper()
	settled, err := in.Settle(in.t.Context(), user, id)
	require.NoError(in.t, err)
	require.Equal(in.t, was, settled == 1, "settling %s of %s", id, user)
}

func (in *inbox) wantPending(user string, ids ...string) {
	in.t.Helper()
	pending, err := in.Pending(in.t.Context(), user)
	require.NoError(in.t, err)
	var got []string
	for _, w := range pending {
		got = append(got, w.ID)
	}
	require.Equal(in.t, ids, got, user)
}

func inboxKeepsOrder(in *inbox) {
	in.wantPending("ben")
	in.store("ben", "c", "a", "b") // same timestamp
	for range 2 {
		in.wantPending("ben", "c", "a", "b") // reading settles nothing
	}
	want := newWhisper("Łucja:ß.1", "a")
	want.Text = "a\tb\r\n\u2028 <b>&amp;</b> \"quoted\" \\ 👩‍🚀 \U0010ffff \u0001"
	want.FromName = "Ana {user:x}"
	_, err := in.Store(in.t.Context(), want)
	require.NoError(in.t, err)
	pending, err := in.Pending(in.t.Context(), want.To)
	require.NoError(in.t, err)
	require.Equal(in.t, []whisper.Whisper{want}, pending)
}

func inboxSettlesOnce(in *inbox) {
	in.store("ben", "a", "b", "c")
	in.settle("cleo", "b", false) // not the recipient
	in.settle("ben", "x", false)
	in.settle("ben", "b", true)
	in.settle("ben", "b", false)
	in.wantPending("ben", "a", "c")
	in.store("ben", "d")
	in.wantPending("ben", "a", "c", "d")

	var settled atomic.Int32
	var devices sync.WaitGroup
	for range 8 {
		devices.Go(func() {
			was, err := in.Settle(context.WithoutCancel(in.t.Context()), "ben", "a")
			assert.NoError(in.t, err) //nolint:testifylint // require is for the goroutine of the test
			settled.Add(int32(was))
		})
	}
	devices.Wait()
	require.EqualValues(in.t, 1, settled.Load())
}

func inboxBoundsUser(in *inbox) {
	in.store("cleo", "1", "2", "3", "4", "5", "6", "7")
	in.wantPending("cleo", "3", "4", "5", "6", "7")
	in.settle("cleo", "1", false)

	in.send("ana", "203.0.113.1/32", "ben", "a1")
	for i := range 10 { // one address with a new user ID each time
		in.send(fmt.Sprint("guest", i), "203.0.113.2/32", "ben", fmt.Sprint("m", i))
	}
	in.wantPending("ben", "a1", "m6", "m7", "m8", "m9")
	in.send("ana", "203.0.113.1/32", "ben", "a2")
	in.send("cleo", "", "ben", "c1")
	in.wantPending("ben", "a1", "m8", "m9", "a2", "c1")
	in.settle("ben", "m9", true)
	in.send("cleo", "", "ben", "c2")
	in.send("cleo", "", "ben", "c3")
	in.wantPending("ben", "m8", "a2", "c1", "c2", "c3")
}

// inboxSpace fits about 30 short whispers.
var inboxSpace = 30 * newWhisper("user0", "10").Size()

// fill sends whispers to distinct unknown users until the inbox is full.
func (in *inbox) fill(from, network func(i int) string) (taken int) {
	in.t.Helper()
	for in.send(from(taken), network(taken), fmt.Sprint("nobody", taken), "m") {
		taken++
		require.Less(in.t, taken, 100, "the inbox is unbounded")
	}
	require.Greater(in.t, taken, 10)
	return taken
}

func always(s string) func(int) string { return func(int) string { return s } }

func inboxBoundsAll(in *inbox) {
	taken := in.fill(always("ana"), always(""))
	in.wantPending(fmt.Sprint("nobody", taken))
	in.settle("nobody0", "m", true)
	in.store("user1", "11") // uses the space freed by settling
	in.clock.Advance(inboxLimits.Age)
	in.store("user2", "12") // uses the space freed by expiry
	long := newWhisper("user3", "13")
	long.Text = strings.Repeat("x", inboxSpace)
	_, err := in.Store(in.t.Context(), long)
	require.ErrorIs(in.t, err, whisper.ErrFull, "a single oversized whisper")
	in.wantPending("user2", "12")
}

func inboxSpaceIsShared(in *inbox) {
	const greedy, other = "203.0.113.2/32", "203.0.113.1/32"
	guest := func(i int) string { return fmt.Sprint("guest", i) }
	taken := in.fill(guest, always(greedy))
	// Other senders can still store whispers, and none of theirs are evicted.
	var ids []string
	for i := range 5 {
		ids = append(ids, fmt.Sprint("a", i))
		require.True(in.t, in.send("ana", other, "ben", ids[i]))
		for j := range 3 {
			in.send(fmt.Sprint("more", i, j), greedy, fmt.Sprint("nobody", i, j), "more")
		}
	}
	in.wantPending("ben", ids...)
	in.wantPending("nobody0") // evicted as the oldest of the heaviest address

	// Space freed by settling goes to the same sender first.
	in.clock.Advance(time.Second) // expires the cached heaviest sender
	require.False(in.t, in.send("mallory", greedy, "cleo", "x"))
	in.settle(fmt.Sprint("nobody", taken-1), "m", true)
	require.True(in.t, in.send("mallory", greedy, "cleo", "x"))
	in.wantPending("ben", ids...)
}

func inboxSpaceOfUser(in *inbox) {
	in.fill(always("mallory"), func(i int) string { return fmt.Sprintf("203.0.113.%d/32", i) })
	require.True(in.t, in.send("ana", "203.0.113.200/32", "ben", "a"))
}

func inboxExpires(in *inbox) {
	in.store("ben", "a")
	in.store("cleo", "b")
	in.clock.Advance(inboxLimits.Age / 2)
	in.store("ben", "c")
	in.clock.Advance(inboxLimits.Age/2 - time.Millisecond)
	in.wantPending("ben", "a", "c")
	in.clock.Advance(time.Millisecond)
	in.wantPending("ben", "c")
	in.settle("cleo", "b", false)
	in.clock.Advance(inboxLimits.Age)
	in.wantPending("ben")
}

func inboxDeduplicates(in *inbox) {
	in.store("dora", "1", "2", "3", "4", "5", "1") // a duplicate evicts nothing
	in.wantPending("dora", "1", "2", "3", "4", "5")

	want := func(w whisper.Whisper, want whisper.Deposit) {
		in.t.Helper()
		got, err := in.Store(in.t.Context(), w)
		require.NoError(in.t, err)
		got.Time, want.Time = got.Time.UTC().Truncate(time.Millisecond), want.Time.Truncate(time.Millisecond)
		require.Equal(in.t, want, got)
	}
	first, again := newWhisper("ben", "a"), newWhisper("ben", "a")
	first.Time = first.Time.Add(123456 * time.Nanosecond)
	again.Time, again.Text = again.Time.Add(time.Second), "something else"
	want(first, whisper.Deposit{Time: first.Time})
	want(again, whisper.Deposit{Time: first.Time, Repeated: true})
	pending, err := in.Pending(in.t.Context(), "ben")
	require.NoError(in.t, err)
	require.Len(in.t, pending, 1)
	require.Equal(in.t, first.Text, pending[0].Text)
	in.settle("ben", "a", true)
	want(again, whisper.Deposit{Time: first.Time, Repeated: true, Settled: true})
	in.wantPending("ben")
	in.settle("ben", "a", false)
	other := newWhisper("cleo", "a") // not a duplicate: IDs are scoped to the recipient
	want(other, whisper.Deposit{Time: other.Time})
}

func inboxForgetsSettled(in *inbox) {
	in.store("ben", "a", "b", "c", "d", "e")
	for _, id := range []string{"a", "b", "c", "d"} {
		in.settle("ben", id, true)
	}
	in.store("ben", "f", "g", "h", "i") // settled whispers do not count toward the limit
	in.wantPending("ben", "e", "f", "g", "h", "i")
	settled, err := in.Settle(in.t.Context(), "ben", "h", "a", "e")
	require.NoError(in.t, err)
	require.Equal(in.t, 2, settled)
	in.wantPending("ben", "f", "g", "i")
	in.clock.Advance(whisper.SettledRetention)
	in.store("ben", "e")
	in.wantPending("ben", "f", "g", "i", "e")
}

func inboxClockSetBack(in *inbox) {
	in.store("ben", "a", "b")
	in.clock.Advance(-time.Minute) // or another node's clock
	in.store("ben", "c", "d")
	in.wantPending("ben", "a", "b", "c", "d")
	in.settle("ben", "b", true)
	in.settle("ben", "d", true)
	in.store("ben", "e")
	in.wantPending("ben", "a", "c", "e")
}

func TestDatabaseInbox(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		open := func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox {
			t.Helper()
			database.Exec(t, db, `DELETE FROM whispers`)
			return whisper.NewDatabase(db, limits, now)
		}
		testInbox(t, open)
		testInboxSpace(t, open)
	})
}
