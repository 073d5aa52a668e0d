// Package callsuite is the conformance suite for implementations of [call.Store].
package callsuite

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/service/voice/call"
	"hubbub/test/helpers/clock"
)

// calls is a store under test and its fake clock.
type calls struct {
	call.Store

	t     *testing.T
	clock *clock.Clock
}

var callLimits = call.Limits{PerCaller: 4, PerCallee: 3, Total: 12, Lease: 30 * time.Second}

// Run tests the contract of [call.Store]. open returns an empty store.
func Run(t *testing.T, open func(t *testing.T, limits call.Limits, now func() time.Time) call.Store) {
	for name, test := range map[string]func(m *calls){
		"transition between states":   callsTransition,
		"survive a round trip":        callsRoundTrip,
		"keep invitation and growth":  callsKeepInvitationAndGrowth,
		"are placed once":             callsArePlacedOnce,
		"go offline once":             callsGoOfflineOnce,
		"make users busy":             callsKeepBusy,
		"are unique per pair":         callsAreUniquePerPair,
		"are bounded":                 callsAreBounded,
		"have a quota per network":    callsHaveNetworkQuota,
		"expire":                      callsExpire,
		"stay accepted while renewed": callsRenewLease,
	} {
		t.Run(name, func(t *testing.T) {
			c := clock.New()
			test(&calls{Store: open(t, callLimits, c.Now), t: t, clock: c})
		})
	}
}

// make returns a call with a 30 s ring timeout.
func (m *calls) make(id, from, to string) call.Call {
	return call.Call{
		ID:       id,
		From:     from,
		FromName: "Name of " + from,
		To:       to,
		ToName:   "Name of " + to,
		Media:    "audio",
		Room:     "call:" + id,
		State:    call.Ringing,
		Expires:  m.clock.Now().Add(30 * time.Second).Truncate(time.Millisecond),
	}
}

// ring creates a call and requires success.
func (m *calls) ring(id, from, to string) call.Call {
	m.t.Helper()
	c := m.make(id, from, to)
	require.NoError(m.t, m.Create(m.t.Context(), c), "%s calls %s", from, to)
	return c
}

// move transitions a call and requires success.
func (m *calls) move(c call.Call, to call.State) call.Call {
	m.t.Helper()
	now, changed, err := m.Transition(m.t.Context(), c, to)
	require.NoError(m.t, err)
	require.True(m.t, changed)
	require.Equal(m.t, to, now.State)
	return now
}

func (m *calls) wantRefused(c call.Call, want error) {
	m.t.Helper()
	require.ErrorIs(m.t, m.Create(m.t.Context(), c), want, "%s calls %s", c.From, c.To)
	m.wantGone(c.ID)
}

func (m *calls) wantGone(id string) {
	m.t.Helper()
	_, err := m.Get(m.t.Context(), id)
	require.ErrorIs(m.t, err, call.ErrNoCall)
}

func (m *calls) wantState(id string, want call.State) {
	m.t.Helper()
	c, err := m.Get(m.t.Context(), id)
	require.NoError(m.t, err)
	require.Equal(m.t, want, c.State)
}

// wantOf checks a user's calls.
func (m *calls) wantOf(user string, want ...string) {
	m.t.Helper()
	all, err := m.OfUser(m.t.Context(), user)
	require.NoError(m.t, err)
	var got []string
	for _, c := range all {
		got = append(got, c.ID)
	}
	slices.Sort(got)
	require.Equal(m.t, want, got, user)
}

func callsTransition(m *calls) {
	m.wantOf("ana")
	ringing := m.ring("1", "ana", "ben")
	m.wantOf("ana", "1")
	m.wantOf("ben", "1")
	m.wantOf("cleo")
	answered := ringing
	answered.AnsweredBy = "ben's phone"
	accepted := m.move(answered, call.Accepted)
	require.Equal(m.t, answered.AnsweredBy, accepted.AnsweredBy)
	wantLate := func(c call.Call, to call.State, want call.Call) {
		m.t.Helper()
		now, changed, err := m.Transition(m.t.Context(), c, to)
		require.NoError(m.t, err)
		require.False(m.t, changed)
		require.Equal(m.t, want, now)
	}
	for _, late := range []call.State{call.Accepted, call.Declined, call.Cancelled, call.Missed} {
		wantLate(ringing, late, accepted)
	}
	ended := m.move(accepted, call.Ended)
	wantLate(accepted, call.Ended, ended)
	m.wantState("1", call.Ended)
	m.wantOf("ana")
	m.wantOf("ben")
	_, _, err := m.Transition(m.t.Context(), m.make("x", "ana", "ben"), call.Missed)
	require.ErrorIs(m.t, err, call.ErrNoCall)
}

func callsKeepInvitationAndGrowth(m *calls) {
	ring := m.make("1", "ada", "ben")
	ring.Invitation = &call.Invitation{Title: "茶", People: []identity.User{{ID: "ada", Name: "Ada"}}, Participants: 1}
	require.NoError(m.t, m.Create(m.t.Context(), ring))
	require.Equal(m.t, ring.Invitation, m.move(ring, call.Ended).Invitation)

	accepted := m.move(m.ring("2", "ada", "ben"), call.Accepted)
	accepted.Grown = true
	require.True(m.t, m.move(accepted, call.Ended).Grown)
	stored, err := m.Get(m.t.Context(), "2")
	require.NoError(m.t, err)
	require.True(m.t, stored.Grown)
}

func callsRoundTrip(m *calls) {
	want := m.make("1", "Łucja:ß.1", "贝亚")
	want.FromName, want.Media = "Łucja\n\"{}\" \\ \U0001f92b", "video"
	require.NoError(m.t, m.Create(m.t.Context(), want))
	same := func(got call.Call, err error) {
		m.t.Helper()
		require.NoError(m.t, err)
		got.Expires = got.Expires.UTC()
		require.Equal(m.t, want, got)
	}
	same(m.Get(m.t.Context(), "1"))
	ofUser, err := m.OfUser(m.t.Context(), want.To)
	require.Len(m.t, ofUser, 1)
	same(ofUser[0], err)
	now := m.move(want, call.Accepted)
	want.State = call.Accepted
	same(now, nil)
	same(m.Renew(m.t.Context(), want))
}

func callsKeepBusy(m *calls) {
	first := m.ring("1", "ana", "ben")
	second := m.ring("2", "cleo", "ben") // a ringing user can be called again
	third := m.ring("3", "ana", "dora")  // a caller can ring several users
	first = m.move(first, call.Accepted)

	m.wantRefused(m.make("4", "dora", "ben"), call.ErrBusy)
	m.wantRefused(m.make("5", "dora", "ana"), call.ErrBusy)
	m.wantRefused(m.make("6", "ben", "dora"), call.ErrInCall)
	m.wantRefused(m.make("7", "ana", "ben"), call.ErrBusy)
	for _, c := range []call.Call{second, third} { // busy callee, then busy caller
		_, changed, err := m.Transition(m.t.Context(), c, call.Accepted)
		require.ErrorIs(m.t, err, call.ErrBusy)
		require.False(m.t, changed)
		m.wantState(c.ID, call.Ringing)
	}
	m.move(third, call.Declined)
	m.move(first, call.Ended)
	m.move(second, call.Accepted)
	m.ring("8", "dora", "ana")
}

func callsAreUniquePerPair(m *calls) {
	c := m.ring("1", "ana", "ben")
	m.wantRefused(m.make("2", "ana", "ben"), call.ErrExists)
	m.wantRefused(m.make("3", "ben", "ana"), call.ErrExists)
	m.move(c, call.Missed)
	m.ring("4", "ben", "ana")
}

func callsAreBounded(m *calls) {
	for i := range callLimits.PerCaller {
		m.move(m.ring(fmt.Sprint("a", i), "ana", "ben"), call.Cancelled)
	}
	m.wantRefused(m.make("a", "ana", "ben"), call.ErrTooMany)
	for i := range callLimits.PerCallee {
		m.ring(fmt.Sprint("b", i), fmt.Sprint("user", i), "ben")
	}
	m.wantRefused(m.make("b", "dora", "ben"), call.ErrBusy)
	for i := callLimits.PerCallee; i < callLimits.Total; i++ { // cancelled calls do not count
		m.ring(fmt.Sprint("c", i), fmt.Sprint("from", i), fmt.Sprint("to", i))
	}
	m.wantRefused(m.make("c", "dora", "edo"), call.ErrFull)
	m.clock.Advance(call.FinishedRetention)
	m.ring("d", "ana", "edo")

	// More calls can finish within a minute than are retained.
	for i := range 2 * callLimits.Total {
		m.move(m.ring(fmt.Sprint("e", i), fmt.Sprint("from", i), fmt.Sprint("to", i)), call.Missed)
		m.clock.Advance(time.Millisecond)
	}
	m.wantGone("e0")
	m.wantState(fmt.Sprint("e", 2*callLimits.Total-1), call.Missed)
	m.wantOf("ana", "d")
}

func callsHaveNetworkQuota(m *calls) {
	from := func(network, id, caller, callee string) call.Call {
		c := m.make(id, caller, callee)
		c.Network = netip.MustParsePrefix(network)
		return c
	}
	create := func(c call.Call) call.Call {
		m.t.Helper()
		require.NoError(m.t, m.Create(m.t.Context(), c))
		return c
	}
	const greedy, other = "203.0.113.1/32", "203.0.113.2/32"
	// One address cannot keep others from calling a user.
	one, two := create(from(greedy, "1", "guest1", "cleo")), create(from(greedy, "2", "guest2", "cleo"))
	m.wantRefused(from(greedy, "3", "guest3", "cleo"), call.ErrBusy)
	m.move(create(from(other, "4", "ana", "cleo")), call.Declined)
	m.move(one, call.Cancelled)
	m.move(two, call.Cancelled)

	// One address gets at most half of all calls, even with fresh user IDs.
	var taken []call.Call
	for i := range callLimits.Total / 2 {
		taken = append(taken, create(from(greedy, fmt.Sprint("m", i), fmt.Sprint("guest", i), fmt.Sprint("to", i))))
	}
	m.wantRefused(from(greedy, "m", "guest", "to"), call.ErrFull)
	m.move(m.move(create(from(other, "a", "ana", "ben")), call.Accepted), call.Ended)
	m.move(taken[0], call.Accepted)
	m.wantRefused(from(greedy, "m", "guest", "to"), call.ErrFull)
	m.move(taken[1], call.Cancelled)
	create(from(greedy, "n", "guest", "to")) // reuses the cancelled call's capacity
}

func callsExpire(m *calls) {
	m.move(m.move(m.ring("1", "ana", "ben"), call.Accepted), call.Ended)
	m.clock.Advance(call.FinishedRetention - 2*time.Second)
	m.wantState("1", call.Ended)
	m.clock.Advance(3 * time.Second)
	m.wantGone("1")

	m.ring("2", "ana", "ben") // both users' nodes then crash
	m.clock.Advance(31 * time.Second)
	m.wantState("2", call.Ringing) // not marked missed immediately
	m.clock.Advance(time.Minute)
	m.wantOf("ben")
}

func callsRenewLease(m *calls) {
	c := m.move(m.ring("1", "ana", "ben"), call.Accepted)
	wantKept := func(want call.State) {
		m.t.Helper()
		now, err := m.Renew(m.t.Context(), c)
		require.NoError(m.t, err)
		require.Equal(m.t, want, now.State)
	}
	for range 5 {
		m.clock.Advance(callLimits.Lease - 2*time.Second)
		wantKept(call.Accepted)
	}
	m.wantOf("ana", "1")
	m.clock.Advance(callLimits.Lease + 2*time.Second)
	m.wantOf("ana")
	m.ring("2", "cleo", "ben") // ben is no longer busy

	// A late renewal restores the expired call.
	wantKept(call.Accepted)
	m.wantOf("ana", "1")
	m.wantOf("ben", "1", "2")

	// It does not restore an ended call.
	m.move(c, call.Ended)
	wantKept(call.Ended)
	m.wantOf("ana")
}

func callsGoOfflineOnce(m *calls) {
	c := m.make("1", "ada", "bea")
	c.Backend = true
	require.NoError(m.t, m.Create(m.t.Context(), c))
	wantUnchanged := func(c call.Call) {
		_, changed, err := m.Transition(m.t.Context(), c, call.Ringing)
		require.NoError(m.t, err)
		require.False(m.t, changed)
	}
	wantUnchanged(c)
	c.Offline = true
	pending := m.move(c, call.Ringing)
	wantUnchanged(pending)
	c.PlacedBy, c.Offline = "desk", false
	m.move(c, call.Ringing)
	wantUnchanged(pending)
	c.Offline = true
	wantUnchanged(m.move(c, call.Ringing))
}

func callsArePlacedOnce(m *calls) {
	c := m.make("1", "ada", "bea")
	c.Backend, c.Offline = true, true
	require.NoError(m.t, m.Create(m.t.Context(), c))
	other := m.move(m.ring("2", "cem", "ada"), call.Accepted)
	c.PlacedBy, c.Expires = "desk", time.UnixMilli(c.Expires.Add(time.Minute).UnixMilli())
	_, _, err := m.Transition(m.t.Context(), c, call.Ringing)
	require.ErrorIs(m.t, err, call.ErrBusy)
	m.move(other, call.Ended)
	require.Equal(m.t, c, m.move(c, call.Ringing))

	late := c
	late.PlacedBy = "phone"
	current, changed, err := m.Transition(m.t.Context(), late, call.Ringing)
	require.NoError(m.t, err)
	require.False(m.t, changed)
	require.Equal(m.t, c, current)

	c.AnsweredAt = 7
	require.Equal(m.t, c.AnsweredAt, m.move(c, call.Accepted).AnsweredAt)
}
