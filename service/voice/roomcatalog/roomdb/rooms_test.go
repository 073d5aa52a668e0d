package roomdb_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/database"
)

var (
	ada   = person.Person{ID: "ada", Name: "Ada"}
	ben   = person.Person{ID: "ben", Name: "Ben"}
	began = time.UnixMilli(1_700_000_000_000)
)

// series generates 1 to $1, for bulk inserts.
const series = `WITH RECURSIVE series (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM series WHERE i < $1) `

func after(d time.Duration) time.Time { return began.Add(d) }

func write(t *testing.T, db *storage.DB, f func(q storage.Querier) error) {
	t.Helper()
	require.NoError(t, db.Write(t.Context(), f))
}

func since(t *testing.T, db *storage.DB, n int64) (c roomdb.Changes) {
	t.Helper()
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) (err error) {
		c, err = roomdb.Since(t.Context(), q, n)
		return err
	}))
	return c
}

// makeRoom creates a room owned by Ada and returns its key.
func makeRoom(t *testing.T, db *storage.DB, name string) (key int64) {
	t.Helper()
	write(t, db, func(q storage.Querier) (err error) {
		key, err = roomdb.Create(t.Context(), q, roomdb.Room{
			Name:      name,
			Network:   "203.0.113.7/32",
			CreatedAt: began,
			Settings: roomdb.Settings{
				Title: "Tea room",
				Topic: "with milk",
				Enter: "members",
				Speak: "all",
				Keep:  -1,
				Limit: 12,
			},
		}, ada)
		return err
	})
	return key
}

func TestRoomRoundTrip(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		// kept returns the retention of the room's conversation.
		kept := func(id postdb.ID) (keep int) {
			database.Scan(t, db, &keep, `SELECT keep FROM conversations WHERE id = $1 AND kind = 'room' AND name = '茶'`,
				int64(id))
			return keep
		}
		key := makeRoom(t, db, "茶")
		all := since(t, db, 0)
		want := roomdb.Room{
			Key:          key,
			Name:         "茶",
			Conversation: all.Rooms[0].Conversation,
			Maker:        "ada",
			Network:      "203.0.113.7/32",
			CreatedAt:    began,
			EnterAt:      began,
			SpeakAt:      began,
			Settings: roomdb.Settings{
				Title: "Tea room",
				Topic: "with milk",
				Enter: "members",
				Speak: "all",
				Keep:  -1,
				Limit: 12,
			},
		}
		require.Equal(t, []roomdb.Room{want}, all.Rooms)
		require.Equal(t, -1, kept(want.Conversation))
		require.Equal(t, []roomdb.Decision{{Room: key, User: "ada", Role: "host", At: began, By: "ada"}}, all.People)
		require.ErrorIs(t, db.Write(t.Context(), func(q storage.Querier) error {
			_, err := roomdb.Create(t.Context(), q, roomdb.Room{Name: "茶", CreatedAt: began}, ben)
			return err
		}), roomdb.ErrExists)
		require.Empty(t, since(t, db, all.Last).Rooms)

		want.Settings = roomdb.Settings{Title: "Afternoon tea", Enter: "invited", Speak: "hosts", Keep: 30}
		want.Locked, want.LockedAt = true, after(time.Minute)
		want.Inviting, want.InvitingAt = true, after(time.Minute)
		write(t, db, func(q storage.Querier) error {
			return errors.Join(
				roomdb.Change(t.Context(), q, key, want.Settings),
				roomdb.Lock(t.Context(), q, key, true, after(time.Minute)),
				roomdb.AllowInviting(t.Context(), q, key, true, after(time.Minute)),
				roomdb.Lock(t.Context(), q, key, false, began), // stale
			)
		})
		newer := since(t, db, all.Last)
		require.Equal(t, []roomdb.Room{want}, newer.Rooms)
		require.Equal(t, 30, kept(want.Conversation))
		require.Empty(t, newer.People)
	})
}

func TestRemovedRoomLeavesTombstoneAndFreesName(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		key := makeRoom(t, db, "tea")
		known := since(t, db, 0).Last
		remove := func(q storage.Querier) error { return roomdb.Remove(t.Context(), q, key, after(time.Hour)) }
		write(t, db, remove)
		require.ErrorIs(t, db.Write(t.Context(), remove), roomdb.ErrNotFound)
		require.ErrorIs(t, db.Write(t.Context(), func(q storage.Querier) error {
			return roomdb.Change(t.Context(), q, key, roomdb.Settings{})
		}), roomdb.ErrNotFound)
		write(t, db, func(q storage.Querier) error { // issued before the removal was known
			return roomdb.Decide(t.Context(), q, key, ben, roomdb.RoleOverride{Role: "speaker", At: after(time.Hour)},
				ada)
		})
		gone := since(t, db, known)
		require.Len(t, gone.Rooms, 1)
		require.True(t, gone.Rooms[0].Removed)
		require.Empty(t, gone.People)

		again := makeRoom(t, db, "tea")
		require.NotEqual(t, key, again)
		var left int
		database.Scan(t, db, &left, `SELECT count(*) FROM conversations WHERE kind = 'room' AND id <> $1`,
			int64(gone.Rooms[0].Conversation))
		require.Equal(t, 1, left, "messages are deleted with their room")
		all := since(t, db, 0)
		require.Len(t, all.Rooms, 1)
		require.Len(t, all.People, 1)
	})
}

func TestLatestRoleOverrideWins(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		key := makeRoom(t, db, "tea")
		decide := func(p person.Person, r roomdb.RoleOverride) {
			write(t, db, func(q storage.Querier) error { return roomdb.Decide(t.Context(), q, key, p, r, ada) })
		}
		guest := person.Person{ID: "guest-1", Name: "Mallory", Guest: true}
		decide(
			guest,
			roomdb.RoleOverride{
				Role:      "banned",
				Network:   "203.0.113.9/32",
				At:        after(2 * time.Second),
				Rank:      policy.Owner,
				VisitOnly: true,
			},
		)
		decide(guest, roomdb.RoleOverride{Role: "speaker", At: after(time.Second)}) // stale
		decide(person.Person{ID: "ben"}, roomdb.RoleOverride{Role: "host", At: after(3 * time.Second)})
		known := since(t, db, 0)
		require.Contains(t, known.People, roomdb.Decision{
			Room:    key,
			User:    "guest-1",
			Guest:   true,
			Role:    "banned",
			Network: "203.0.113.9/32",
			At:      after(2 * time.Second),
			By:      "ada", Rank: policy.Owner, VisitOnly: true,
		})

		people := func() (found []roomdb.Member) {
			require.NoError(t, db.Read(t.Context(), func(q storage.Querier) (err error) {
				found, err = roomdb.People(t.Context(), q, key)
				return err
			}))
			return found
		}
		by := &roomdb.Name{ID: "ada", Name: "Ada"}
		require.Equal(t, []roomdb.Member{
			{ID: "ben", Name: "ben", Role: "host", By: by, At: after(3 * time.Second)},
			{ID: "guest-1", Name: "Mallory", Role: "banned", By: by, At: after(2 * time.Second)},
			{ID: "ada", Name: "Ada", Role: "host", By: by, At: began},
		}, people())

		decide(ben, roomdb.RoleOverride{At: after(4 * time.Second)}) // revoked
		write(t, db,
			func(q storage.Querier) error { return roomdb.RevokeAll(t.Context(), q, "ada", after(time.Minute)) })
		require.Len(t, people(), 1)
		taken := since(t, db, known.Last).People
		require.Len(t, taken, 2)
		require.Empty(t, taken[0].Role+taken[1].Role)

		write(t, db, func(q storage.Querier) error { // the guest's ban expires; tombstones remain for a while
			return roomdb.Expire(t.Context(), q, after(time.Hour), after(time.Hour), began)
		})
		require.Empty(t, people())
		require.Len(t, since(t, db, 0).People, 3)
		write(t, db, func(q storage.Querier) error {
			return roomdb.Expire(t.Context(), q, after(time.Hour), after(time.Hour), after(time.Hour))
		})
		require.Empty(t, since(t, db, 0).People)
	})
}

func TestOldestGuestOverridesAreEvicted(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	key := makeRoom(t, db, "tea")
	database.Exec(t, db,
		series+`INSERT INTO people (id, name, guest, seen_at) SELECT 'old-' || i, 'G', 1, 0 FROM series`, 1998)
	database.Exec(t, db, `INSERT INTO room_people (room, person, role, network, at, changed)
		SELECT $1, key, 'banned', '', key, 0 FROM people WHERE guest = 1`, key)
	for i := range 5 {
		p := person.Person{ID: fmt.Sprint("guest-", i), Name: "G", Guest: true}
		ban := roomdb.RoleOverride{Role: "banned", At: after(time.Duration(i) * time.Second)}
		write(t, db, func(q storage.Querier) error { return roomdb.Decide(t.Context(), q, key, p, ban, ada) })
	}
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		found, err := roomdb.People(t.Context(), q, key)
		require.Len(t, found, 2000)
		require.Equal(t, "guest-4", found[0].ID)
		return err
	}))
}

func TestAuditLogKeepsNewestEntries(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		key := makeRoom(t, db, "tea")
		database.Exec(t, db,
			series+`INSERT INTO room_log (room, at, action, detail) SELECT $2, i, 'mute', '' FROM series`, 495, key)
		for i := range 10 {
			a := roomdb.AuditRecord{By: ada, Action: "lock", At: after(time.Duration(i) * time.Second)}
			if i%2 == 1 {
				a = roomdb.AuditRecord{By: ada, Action: "ban", Target: &ben, Detail: "spam", At: a.At}
			}
			write(t, db, func(q storage.Querier) error { return roomdb.AppendLog(t.Context(), q, key, a) })
		}
		page := func(before int64, limit int) (found []roomdb.Entry) {
			require.NoError(t, db.Read(t.Context(), func(q storage.Querier) (err error) {
				found, err = roomdb.Log(t.Context(), q, key, before, limit)
				return err
			}))
			return found
		}
		newest := page(0, 2)
		require.Len(t, newest, 2)
		newest[0].Key, newest[1].Key = 0, newest[1].Key-newest[0].Key
		require.Equal(t, []roomdb.Entry{
			{
				At:     after(9 * time.Second),
				By:     &roomdb.Name{ID: "ada", Name: "Ada"},
				Action: "ban",
				Target: &roomdb.Name{ID: "ben", Name: "Ben"},
				Detail: "spam",
			},
			{Key: -1, At: after(8 * time.Second), By: &roomdb.Name{ID: "ada", Name: "Ada"}, Action: "lock"},
		}, newest)
		write(t, db, func(q storage.Querier) error { // a late write from another node
			return roomdb.AppendLog(t.Context(), q, key,
				roomdb.AuditRecord{By: ada, Action: "unlock", At: after(7500 * time.Millisecond)})
		})
		require.Equal(t, "unlock", page(0, 3)[2].Action)
		all := page(0, 1000)
		require.Len(t, all, 500)
		require.Len(t, page(all[99].Key, 1000), 400)
	})
}

// Two nodes change different settings. Setting the topic must not reopen a room that just became invite-only.
func TestConcurrentRoomChangesAreMerged(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
	key := makeRoom(t, db, "tea")
	change := func(q storage.Querier, what func(*roomdb.Settings)) error {
		now, err := roomdb.Current(t.Context(), q, key)
		if err != nil {
			return err
		}
		what(&now)
		return roomdb.Change(t.Context(), q, key, now)
	}
	database.Overlap(t, db, func(q storage.Querier) error {
		return change(q, func(s *roomdb.Settings) { s.Enter = "invited" })
	}, func() error {
		return db.Write(t.Context(), func(q storage.Querier) error {
			return change(q, func(s *roomdb.Settings) { s.Topic = "no milk" })
		})
	})
	room := since(t, db, 0).Rooms[0]
	require.Equal(t, "invited", room.Enter)
	require.Equal(t, "no milk", room.Topic)
	require.ErrorIs(t, db.Write(t.Context(), func(q storage.Querier) error {
		_, err := roomdb.Current(t.Context(), q, key+1)
		return err
	}), roomdb.ErrNotFound)
}

func TestCreatorsAddressIsErasedWithThem(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		expire := func(q storage.Querier) error { return roomdb.Expire(t.Context(), q, began, began, began) }
		makeRoom(t, db, "first")
		write(t, db, expire)
		before := since(t, db, 0)
		require.NotEmpty(t, before.Rooms[0].Network)
		write(
			t,
			db,
			func(q storage.Querier) error { return roomdb.RevokeAll(t.Context(), q, ada.ID, after(time.Minute)) },
		)
		require.Empty(t, since(t, db, before.Last).Rooms[0].Network)

		makeRoom(t, db, "second")
		before = since(t, db, 0)
		database.Exec(t, db, `UPDATE people SET seen_at = 0`) // deleted by an earlier release
		write(t, db, expire)
		require.Empty(t, since(t, db, before.Last).Rooms[0].Network)
	})
}
