// Package inboxsuite is the conformance suite for implementations of [whisper.Inbox].
package inboxsuite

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

	"hubbub/service/chat/whisper"
	"hubbub/test/helpers/clock"
)

// Fixture is an inbox under test, with assertions.
type Fixture struct {
	whisper.Inbox

	t     *testing.T
	clock *clock.Clock
}

// Wrap adds the assertions to an inbox that uses the real clock.
func Wrap(t *testing.T, in whisper.Inbox) *Fixture { return &Fixture{Inbox: in, t: t} }

// Opener returns an empty inbox that uses now as its clock.
type Opener func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox

var inboxLimits = whisper.Limits{PerUser: 5, Age: time.Hour, Bytes: 1 << 20}

// Run tests the contract of [whisper.Inbox], except for the total size limit.
func Run(t *testing.T, open Opener) {
	runInbox(t, open, inboxLimits, map[string]func(in *Fixture){
		"keeps order and content": inboxKeepsOrder,
		"settles once":            inboxSettlesOnce,
		"limits a user, evicting the heaviest sender first":       inboxBoundsUser,
		"refuses the heaviest sender if they wait for the result": inboxRefusesHeaviest,
		"expires old whispers":                                    inboxExpires,
		"deduplicates":                                            inboxDeduplicates,
		"expires settled whispers":                                inboxForgetsSettled,
		"keeps the order when the clock is set back":              inboxClockSetBack,
	})
}

// RunSpace tests the total size limit. open must apply Limits.Bytes to all users together.
func RunSpace(t *testing.T, open Opener) {
	limits := inboxLimits
	limits.Bytes = inboxSpace
	runInbox(t, open, limits, map[string]func(in *Fixture){
		"is bounded":                            inboxBoundsAll,
		"is reclaimed from the heaviest sender": inboxSpaceIsShared,
		"is charged per user across networks":   inboxSpaceOfUser,
	})
}

func runInbox(t *testing.T, open Opener, limits whisper.Limits, tests map[string]func(in *Fixture)) {
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := clock.New()
			test(&Fixture{Inbox: open(t, limits, c.Now), t: t, clock: c})
		})
	}
}

// NewWhisper returns a whisper from "ana".
func NewWhisper(to, id string) whisper.Whisper {
	return whisper.Whisper{
		ID: id, From: "ana", FromName: "Ana", To: to, Text: "psst " + id, Room: "lobby", Origin: "a",
		Time: time.Date(2026, 1, 2, 3, 4, 5, int(time.Millisecond), time.UTC),
	}
}

// MustStore stores whispers and requires success.
func (in *Fixture) MustStore(to string, ids ...string) {
	in.t.Helper()
	for _, id := range ids {
		_, err := in.Store(in.t.Context(), NewWhisper(to, id))
		require.NoError(in.t, err, id)
	}
}

// Send stores a whisper and reports whether it fit.
func (in *Fixture) Send(from, network, to, id string) bool {
	in.t.Helper()
	w := NewWhisper(to, id)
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

// MustSettle settles a whisper and checks whether it was pending.
func (in *Fixture) MustSettle(user, id string, was bool) {
	in.t.Helper()
	settled, err := in.Settle(in.t.Context(), user, id)
	require.NoError(in.t, err)
	require.Equal(in.t, was, settled == 1, "settling %s of %s", id, user)
}

// WantPending checks a user's pending whispers and their order.
func (in *Fixture) WantPending(user string, ids ...string) {
	in.t.Helper()
	pending, err := in.Pending(in.t.Context(), user)
	require.NoError(in.t, err)
	var got []string
	for _, w := range pending {
		got = append(got, w.ID)
	}
	require.Equal(in.t, ids, got, user)
	listed, err := in.PendingIDs(in.t.Context(), user)
	require.NoError(in.t, err)
	require.Equal(in.t, ids, append([]string(nil), listed...), "the IDs of %s", user)
}

func inboxKeepsOrder(in *Fixture) {
	in.WantPending("ben")
	in.MustStore("ben", "c", "a", "b") // same timestamp
	for range 2 {
		in.WantPending("ben", "c", "a", "b") // reading settles nothing
	}
	want := NewWhisper("Łucja:ß.1", "a")
	want.Text = "a\tb\r\n\u2028 <b>&amp;</b> \"quoted\" \\ 👩‍🚀 \U0010ffff \u0001"
	want.FromName = "Ana {user:x}"
	_, err := in.Store(in.t.Context(), want)
	require.NoError(in.t, err)
	pending, err := in.Pending(in.t.Context(), want.To)
	require.NoError(in.t, err)
	require.Equal(in.t, []whisper.Whisper{want}, pending)
}

func inboxSettlesOnce(in *Fixture) {
	in.MustStore("ben", "a", "b", "c")
	in.MustSettle("cleo", "b", false) // not the recipient
	in.MustSettle("ben", "x", false)
	in.MustSettle("ben", "b", true)
	in.MustSettle("ben", "b", false)
	in.WantPending("ben", "a", "c")
	in.MustStore("ben", "d")
	in.WantPending("ben", "a", "c", "d")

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

func inboxBoundsUser(in *Fixture) {
	in.MustStore("cleo", "1", "2", "3", "4", "5", "6", "7")
	in.WantPending("cleo", "3", "4", "5", "6", "7")
	in.MustSettle("cleo", "1", false)

	in.Send("ana", "203.0.113.1/32", "ben", "a1")
	for i := range 10 { // one address with a new user ID each time
		in.Send(fmt.Sprint("guest", i), "203.0.113.2/32", "ben", fmt.Sprint("m", i))
	}
	in.WantPending("ben", "a1", "m6", "m7", "m8", "m9")
	in.Send("ana", "203.0.113.1/32", "ben", "a2")
	in.Send("cleo", "", "ben", "c1")
	in.WantPending("ben", "a1", "m8", "m9", "a2", "c1")
	in.MustSettle("ben", "m9", true)
	in.Send("cleo", "", "ben", "c2")
	in.Send("cleo", "", "ben", "c3")
	in.WantPending("ben", "m8", "a2", "c1", "c2", "c3")
}

func inboxRefusesHeaviest(in *Fixture) {
	store := func(from, id string) error {
		w := NewWhisper("cleo", id)
		w.From, w.Refusable = from, true
		_, err := in.Store(in.t.Context(), w)
		return err
	}
	in.MustStore("cleo", "1", "2", "3", "4", "5")
	require.ErrorIs(in.t, store("ana", "6"), whisper.ErrFull)
	require.NoError(in.t, store("ana", "5"), "a repetition")
	in.WantPending("cleo", "1", "2", "3", "4", "5")
	require.NoError(in.t, store("ben", "b"))
	in.WantPending("cleo", "2", "3", "4", "5", "b")
}

// inboxSpace fits about 30 short whispers.
var inboxSpace = 30 * NewWhisper("user0", "10").Size()

// fill sends whispers to distinct unknown users until the inbox is full.
func (in *Fixture) fill(from, network func(i int) string) (taken int) {
	in.t.Helper()
	for in.Send(from(taken), network(taken), fmt.Sprint("nobody", taken), "m") {
		taken++
		require.Less(in.t, taken, 100, "the inbox is unbounded")
	}
	require.Greater(in.t, taken, 10)
	return taken
}

func always(s string) func(int) string { return func(int) string { return s } }

func inboxBoundsAll(in *Fixture) {
	taken := in.fill(always("ana"), always(""))
	in.WantPending(fmt.Sprint("nobody", taken))
	in.MustSettle("nobody0", "m", true)
	in.MustStore("user1", "11") // uses the space freed by settling
	in.clock.Advance(inboxLimits.Age)
	in.MustStore("user2", "12") // uses the space freed by expiry
	long := NewWhisper("user3", "13")
	long.Text = strings.Repeat("x", inboxSpace)
	_, err := in.Store(in.t.Context(), long)
	require.ErrorIs(in.t, err, whisper.ErrFull, "a single oversized whisper")
	in.WantPending("user2", "12")
}

func inboxSpaceIsShared(in *Fixture) {
	const greedy, other = "203.0.113.2/32", "203.0.113.1/32"
	guest := func(i int) string { return fmt.Sprint("guest", i) }
	taken := in.fill(guest, always(greedy))
	// Other senders can still store whispers, and none of theirs are evicted.
	var ids []string
	for i := range 5 {
		ids = append(ids, fmt.Sprint("a", i))
		require.True(in.t, in.Send("ana", other, "ben", ids[i]))
		for j := range 3 {
			in.Send(fmt.Sprint("more", i, j), greedy, fmt.Sprint("nobody", i, j), "more")
		}
	}
	in.WantPending("ben", ids...)
	in.WantPending("nobody0") // evicted as the oldest of the heaviest address

	// Space freed by settling goes to the same sender first.
	in.clock.Advance(time.Second) // expires the cached heaviest sender
	require.False(in.t, in.Send("mallory", greedy, "cleo", "x"))
	in.MustSettle(fmt.Sprint("nobody", taken-1), "m", true)
	require.True(in.t, in.Send("mallory", greedy, "cleo", "x"))
	in.WantPending("ben", ids...)
}

func inboxSpaceOfUser(in *Fixture) {
	in.fill(always("mallory"), func(i int) string { return fmt.Sprintf("203.0.113.%d/32", i) })
	require.True(in.t, in.Send("ana", "203.0.113.200/32", "ben", "a"))
}

func inboxExpires(in *Fixture) {
	in.MustStore("ben", "a")
	in.MustStore("cleo", "b")
	in.clock.Advance(inboxLimits.Age / 2)
	in.MustStore("ben", "c")
	in.clock.Advance(inboxLimits.Age/2 - time.Millisecond)
	in.WantPending("ben", "a", "c")
	in.clock.Advance(time.Millisecond)
	in.WantPending("ben", "c")
	in.MustSettle("cleo", "b", false)
	in.clock.Advance(inboxLimits.Age)
	in.WantPending("ben")
}

func inboxDeduplicates(in *Fixture) {
	in.MustStore("dora", "1", "2", "3", "4", "5", "1") // a duplicate evicts nothing
	in.WantPending("dora", "1", "2", "3", "4", "5")

	want := func(w whisper.Whisper, want whisper.Deposit) {
		in.t.Helper()
		got, err := in.Store(in.t.Context(), w)
		require.NoError(in.t, err)
		got.Time, want.Time = got.Time.UTC().Truncate(time.Millisecond), want.Time.Truncate(time.Millisecond)
		require.Equal(in.t, want, got)
	}
	first, again := NewWhisper("ben", "a"), NewWhisper("ben", "a")
	first.Time = first.Time.Add(123456 * time.Nanosecond)
	again.Time, again.Text = again.Time.Add(time.Second), "something else"
	want(first, whisper.Deposit{Time: first.Time})
	want(again, whisper.Deposit{Time: first.Time, Repeated: true})
	pending, err := in.Pending(in.t.Context(), "ben")
	require.NoError(in.t, err)
	require.Len(in.t, pending, 1)
	require.Equal(in.t, first.Text, pending[0].Text)
	in.MustSettle("ben", "a", true)
	want(again, whisper.Deposit{Time: first.Time, Repeated: true, Settled: true})
	in.WantPending("ben")
	in.MustSettle("ben", "a", false)
	other := NewWhisper("cleo", "a") // not a duplicate: IDs are scoped to the recipient
	want(other, whisper.Deposit{Time: other.Time})
}

func inboxForgetsSettled(in *Fixture) {
	in.MustStore("ben", "a", "b", "c", "d", "e")
	for _, id := range []string{"a", "b", "c", "d"} {
		in.MustSettle("ben", id, true)
	}
	in.MustStore("ben", "f", "g", "h", "i") // settled whispers do not count toward the limit
	in.WantPending("ben", "e", "f", "g", "h", "i")
	settled, err := in.Settle(in.t.Context(), "ben", "h", "a", "e")
	require.NoError(in.t, err)
	require.Equal(in.t, 2, settled)
	in.WantPending("ben", "f", "g", "i")
	in.clock.Advance(whisper.SettledRetention)
	in.MustStore("ben", "e")
	in.WantPending("ben", "f", "g", "i", "e")
}

func inboxClockSetBack(in *Fixture) {
	in.MustStore("ben", "a", "b")
	in.clock.Advance(-time.Minute) // or another node's clock
	in.MustStore("ben", "c", "d")
	in.WantPending("ben", "a", "b", "c", "d")
	in.MustSettle("ben", "b", true)
	in.MustSettle("ben", "d", true)
	in.MustStore("ben", "e")
	in.WantPending("ben", "a", "c", "e")
}
