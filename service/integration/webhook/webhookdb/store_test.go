package webhookdb

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func add(t *testing.T, db *storage.DB, events ...Event) {
	t.Helper()
	require.NoError(t, db.Write(t.Context(), func(q storage.Querier) error { return Add(t.Context(), q, events) }))
}

// Two nodes share a database.
func TestQueueIsClaimedExclusivelyAndInOrder(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx, begin := New(db), t.Context(), time.UnixMilli(1e12)
		at := begin.Add
		event := func(id string, after time.Duration) Event {
			return Event{Receiver: "crm", Subject: "room tea", ID: id, At: at(after), Body: id}
		}
		// Events are in commit order, regardless of timestamps.
		add(t, db, event("a", 2*time.Millisecond), event("b", time.Millisecond), event("a", 2*time.Millisecond))
		add(t, db, event("c", 3*time.Millisecond), event("late", time.Minute))
		due, err := s.Next(ctx, "crm", FirstAttempt)
		require.NoError(t, err)
		require.Equal(t, at(time.Millisecond), due)

		now, which := at(time.Second), FirstAttempt
		claim := func(node string, want int) []Claim {
			t.Helper()
			claims, err := s.Claim(ctx, "crm", node, which, now, now.Add(time.Minute), 8)
			require.NoError(t, err)
			require.Len(t, claims, want)
			return claims
		}
		// advance expects the body of the next event, or "" for none.
		advance := func(c Claim, done *Event, want string) *Event {
			t.Helper()
			next, err := s.Advance(ctx, c, done, now, now.Add(time.Minute))
			require.NoError(t, err)
			require.Equal(t, want, cmp.Or(next, new(Event)).Body)
			return next
		}
		first := claim("first", 1)[0]
		claim("second", 0)
		b := advance(first, advance(first, nil, "a"), "b")
		add(t, db, event("a", time.Millisecond)) // a retry after an ambiguous commit

		// The first node hangs, and the second takes over.
		now = now.Add(2 * time.Minute)
		second := claim("second", 1)[0]
		require.NoError(t, s.Retry(ctx, first, now.Add(time.Hour), "too late"))
		advance(first, b, "")
		advance(second, nil, "c")
		require.NoError(t, s.Retry(ctx, second, now.Add(time.Hour), "receiver responded 500"))
		waiting, err := s.List(ctx, 10)
		require.NoError(t, err)
		require.Equal(
			t,
			[]Summary{
				{
					Queue{"crm", "room tea"},
					2,
					at(3 * time.Millisecond),
					now.Add(time.Hour),
					1,
					"receiver responded 500",
				},
			},
			waiting,
		)

		dropped, err := s.Drop(ctx, Queue{Receiver: "crm"}, true, now)
		require.NoError(t, err)
		require.EqualValues(t, 1, dropped)
		tried, err := s.TryNow(ctx, Queue{"crm", "room tea"}, now)
		require.NoError(t, err)
		require.EqualValues(t, 1, tried)
		claim("not a retry", 0)
		which = LaterAttempt
		require.NoError(t, s.Release(ctx, claim("third", 1)[0], now))
		fourth := claim("fourth", 1)[0]
		advance(fourth, advance(fourth, nil, "late"), "")
		due, err = s.Next(ctx, "crm", FirstAttempt)
		require.NoError(t, err)
		require.Zero(t, due)
	})
}

func TestBacklogLimits(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx, now := New(db), t.Context(), time.UnixMilli(1e12)
		for i := range 10 {
			add(
				t,
				db,
				Event{
					Receiver: "crm",
					Subject:  fmt.Sprint(i % 3),
					ID:       fmt.Sprint(i),
					At:       now.Add(time.Duration(i) * time.Hour),
				},
			)
		}
		lost, err := s.Sweep(ctx, now.Add(26*time.Hour+1), Limits{TTL: 24 * time.Hour, Waiting: 100}, []string{"crm"})
		require.NoError(t, err)
		require.Equal(t, map[string]int{"crm": 2}, lost, "events older than a day")
		lost, err = s.Sweep(ctx, now, Limits{TTL: 24 * time.Hour, Waiting: 5}, []string{"crm", "other"})
		require.NoError(t, err)
		require.Equal(t, map[string]int{"crm": 3}, lost, "the oldest are evicted")
		require.NoError(t, s.Gone(ctx, "crm", "https://a"))
		require.NoError(t, s.Gone(ctx, "crm", "https://b"))
		gone, err := s.AllGone(ctx)
		require.NoError(t, err)
		require.Equal(t, map[string]string{"crm": "https://b"}, gone)
		require.NoError(t, s.Resume(ctx, "crm"))
		left, err := s.Count(ctx)
		require.NoError(t, err)
		require.Empty(t, left)
	})
}

func TestJoinsAreDeduplicated(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx := New(db), t.Context()
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error {
			for _, want := range []struct {
				id             string
				entered, first bool
			}{{"a", true, true}, {"a", false, false}, {"b", true, false}} {
				entered, first, err := Enter(ctx, q, Person{Participant: want.id, Room: "tea", Owner: "n1/x"})
				require.NoError(t, err)
				require.Equal(t, []bool{want.entered, want.first}, []bool{entered, first}, want.id)
			}
			return nil
		}))
		require.NoError(t, s.Write(ctx, func(q storage.Querier) error {
			rooms, err := Occupied(ctx, q)
			require.NoError(t, err)
			require.Equal(t, []Owned{{"tea", "n1/x"}}, rooms)
			require.NoError(t, SetOwner(ctx, q, "tea", "n2/y"))
			old, err := Participants(ctx, q, "tea", "n1/x")
			require.NoError(t, err)
			require.Empty(t, old)
			people, err := Participants(ctx, q, "tea", "")
			require.NoError(t, err)
			require.Len(t, people, 2)
			for _, want := range []struct {
				id         string
				left, last bool
			}{{"a", true, false}, {"a", false, false}, {"b", true, true}} {
				left, last, err := Leave(ctx, q, want.id)
				require.NoError(t, err)
				require.Equal(t, []bool{want.left, want.last}, []bool{left, last}, want.id)
			}
			return nil
		}))
	})
}

func TestErasedEventsLoseTheirContent(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx := t.Context()
		for id, m := range map[string]Message{"deleted": {1, 2, "ada"}, "next": {1, 3, "ada"}, "other": {2, 2, "ada"}, "ephemeral": {Author: "bea"}, "presence": {}} {
			add(t, db, Event{Receiver: "crm", Subject: "room tea", ID: id, Body: id, Message: m})
		}
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error {
			return errors.Join(EraseMessages(ctx, q, 1, 2, 2), EraseMessages(ctx, q, 3, 0, math.MaxInt32),
				EraseAuthor(ctx, q, "bea"))
		}))
		var erased, kept int
		database.Scan(
			t,
			db,
			&erased,
			`SELECT count(*) FROM webhook_events WHERE id IN ('deleted', 'ephemeral') AND body = '' AND author IS NULL`,
		)
		database.Scan(t, db, &kept, `SELECT count(*) FROM webhook_events WHERE taken_at IS NULL AND body = id`)
		require.Equal(t, []int{2, 3}, []int{erased, kept})
	})
}

func TestCallsOnlyMoveForward(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx := t.Context()
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error {
			for _, step := range []struct {
				to, before Stage
				open       int
			}{{Accepted, Unreported, 1}, {Ringing, Accepted, 1}, {Finished, Accepted, 0}, {Accepted, Finished, 0}} {
				before, err := AdvanceCall(ctx, q, Call{ID: "c", Stage: step.to, Owner: "n1/x", Body: "{}"}, time.Now())
				require.NoError(t, err)
				require.Equal(t, step.before, before)
				open, err := OpenCalls(ctx, q)
				require.NoError(t, err)
				require.Len(t, open, step.open)
			}
			return nil
		}))
	})
}

func TestStatusBelongsToOneURL(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx, now, e := New(db), t.Context(), time.UnixMilli(1e12), Endpoint{"crm", "https://a"}
		require.NoError(t, errors.Join(s.Pause(ctx, e, now.Add(time.Hour)), s.Confirm(ctx, e), s.Pause(ctx, e, now)))
		status, err := s.Status(ctx, e)
		require.NoError(t, err)
		require.Equal(t, Status{Confirmed: true, PausedUntil: now.Add(time.Hour)}, status)
		status, err = s.Status(ctx, Endpoint{"crm", "https://b"})
		require.NoError(t, err)
		require.Zero(t, status)

		add(t, db, Event{Receiver: "crm", Subject: "room tea", ID: "a", At: now})
		busy, err := s.Busy(ctx, "crm", now)
		require.NoError(t, err)
		require.True(t, busy)
		failing, err := s.Failing(ctx, "crm")
		require.NoError(t, err)
		require.False(t, failing)
	})
}
