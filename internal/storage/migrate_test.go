package storage_test

import (
	"database/sql"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/invitecodes/codedb"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/database"
)

// withOldSchema runs a test on each kind of database, migrated up to version.
func withOldSchema(t *testing.T, version int64, test func(t *testing.T, at storage.Location, old *storage.DB)) {
	t.Helper()
	t.Parallel()
	for name, at := range map[string]func(*testing.T) storage.Location{
		"file": func(t *testing.T) storage.Location {
			return storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
		},
		"postgres": func(t *testing.T) storage.Location {
			return storage.Location{Postgres: database.NewPostgres(t).URL()}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			at := at(t)
			old, err := storage.OpenOld(t.Context(), at, version)
			require.NoError(t, err)
			test(t, at, old)
		})
	}
}

// Without an index on a foreign key, deleting the referenced row scans the whole table
// (https://sqlite.org/foreignkeys.html#fk_indexes).
func TestForeignKeysAreIndexed(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	var without string
	database.Scan(t, db, &without, `SELECT COALESCE(group_concat(t.name || '.' || f."from"), '')
		FROM sqlite_schema t JOIN pragma_foreign_key_list(t.name) f WHERE t.type = 'table' AND NOT EXISTS (
			SELECT 1 FROM pragma_index_list(t.name) i JOIN pragma_index_info(i.name) c WHERE c.seqno = f.seq AND c.name = f."from")
		AND NOT EXISTS (SELECT 1 FROM pragma_table_info(t.name) c WHERE c.pk = 1 AND c.name = f."from")`)
	require.Empty(t, without, "references without an index")
}

func allRooms(t *testing.T, db *storage.DB) []roomdb.Room {
	t.Helper()
	var all roomdb.Changes
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) (err error) {
		all, err = roomdb.Since(t.Context(), q, -1)
		return err
	}))
	return all.Rooms
}

func TestMigrationKeepsRoomsWithoutTitles(t *testing.T) {
	withOldSchema(t, 60, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old, `INSERT INTO conversations (id, kind, unique_key, name, maker, last_at, keep)
			VALUES (7, 'room', 'room reading-room', 'reading-room', 0, 1000, 30)`)
		database.Exec(t, old, `
			INSERT INTO rooms (name, topic, enter, speak, keep, places, conversation, locked, locked_at, network, created_at, removed_at, changed)
			VALUES ('reading-room', 'Chapter 4', 'members', 'all', 30, 12, 7, 1, 2000, '', 1000, 0, 1)`)
		require.NoError(t, old.Close())

		db := database.Open(t, at)
		want := roomdb.Room{
			Key:          1,
			Name:         "reading-room",
			Conversation: 7,
			Locked:       true,
			LockedAt:     time.UnixMilli(2000),
			CreatedAt:    time.UnixMilli(1000),
			EnterAt:      time.UnixMilli(1000),
			SpeakAt:      time.UnixMilli(1000),
			Settings: roomdb.Settings{
				Topic:  "Chapter 4",
				Enter:  "members",
				Speak:  "all",
				Keep:   30,
				Limit:  12,
				Asides: "hidden",
				Sounds: "all",
				Record: "hosts",
			},
		}
		require.Equal(t, []roomdb.Room{want}, allRooms(t, db))
		var unlisted string // the room whose invitations were not stored
		require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
			return q.QueryRowContext(t.Context(), `SELECT room FROM grants WHERE id = '*' AND revoked_at = 0`).
				Scan(&unlisted)
		}))
		require.Equal(t, want.Name, unlisted)
		want.Title = "Reading room"
		require.NoError(t, db.Write(t.Context(), func(q storage.Querier) error {
			return roomdb.Change(t.Context(), q, want.Key, want.Settings)
		}))
		require.Equal(t, []roomdb.Room{want}, allRooms(t, db))
	})
}

func TestRoomLogEntriesOfSchema84AreKept(t *testing.T) {
	withOldSchema(t, 84, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(
			t,
			old,
			`INSERT INTO conversations (id, kind, unique_key, name, maker, last_at, keep) VALUES (7, 'room', 'room tea', 'tea', 0, 1000, 30)`,
		)
		database.Exec(t, old, `
			INSERT INTO rooms (name, topic, enter, speak, keep, places, conversation, locked, locked_at, network, created_at, removed_at, changed)
			VALUES ('tea', '', 'link', 'all', 30, 0, 7, 0, 0, '', 1000, 0, 1)`)
		const oldInsert = `INSERT INTO room_log (room, at, action, detail) VALUES (1, 2000, 'change', 'keep: 30')`
		database.Exec(t, old, oldInsert)
		require.NoError(t, old.Close())

		db := database.Open(t, at)
		database.Exec(t, db, oldInsert) // by a node that is not upgraded yet
		var log []roomdb.Entry
		require.NoError(t, db.Read(t.Context(), func(q storage.Querier) (err error) {
			log, err = roomdb.Log(t.Context(), q, 1, 0, 10)
			return err
		}))
		require.Equal(t, []roomdb.Entry{
			{Key: 2, At: time.UnixMilli(2000), Action: "change", Detail: "keep: 30"},
			{Key: 1, At: time.UnixMilli(2000), Action: "change", Detail: "keep: 30"},
		}, log)
	})
}

// Schema 71 created a room before its conversation and removed them in reverse order. Some servers were interrupted in
// between, and some still run during a rolling upgrade.
func TestMigrationGivesEachRoomAConversation(t *testing.T) {
	withOldSchema(t, 71, func(t *testing.T, at storage.Location, old *storage.DB) {
		makeRoom := func(name string, conversation, removedAt int) {
			database.Exec(t, old, `
				INSERT INTO rooms (name, topic, enter, speak, keep, places, conversation, locked, locked_at, maker, network,
					created_at, removed_at, changed, inviting, inviting_at, title)
				VALUES ($1, '', 'link', 'all', 30, 0, $2, 0, 0, NULL, '', 1000, $3, 1, 0, 0, '') ON CONFLICT (name) DO NOTHING`, name, conversation, removedAt)
		}
		makeConversation := func(id int, kind, key string) {
			database.Exec(
				t,
				old,
				`INSERT INTO conversations (id, kind, unique_key, name, maker, last_at, keep) VALUES ($1, $2, $3, '', 0, 0, 30)`,
				id,
				kind,
				sql.NullString{String: key, Valid: key != ""},
			)
		}
		makeRoom("whole", 101, 0)
		makeConversation(101, "room", "room whole")
		makeRoom("without", 0, 0)
		makeRoom("half made", 0, 0)
		makeConversation(102, "room", "room half made")
		makeRoom("half removed", 103, 0)
		makeConversation(103, "removed", "")
		makeRoom("removed", 0, 2000)

		want := 4
		if !old.Postgres() { // a SQLite file has one server
			require.NoError(t, old.Close())
		}
		db := database.Open(t, at)
		if old.Postgres() {
			makeRoom("later", 0, 0)
			makeRoom("later", 0, 0)
			want++
			require.NoError(t, old.Close())
		}
		found := make(map[string]postdb.ID)
		for _, r := range allRooms(t, db) {
			if r.Removed {
				continue
			}
			found[r.Name] = r.Conversation
			var name string
			database.Scan(t, db, &name,
				`SELECT unique_key FROM conversations WHERE id = $1 AND kind = 'room' AND keep = 30`,
				int64(r.Conversation))
			require.Equal(t, "room "+r.Name, name)
		}
		require.Equal(t, postdb.ID(101), found["whole"])
		require.Equal(t, postdb.ID(102), found["half made"])
		require.Len(t, found, want)
	})
}

// Nodes of schema 80 keep signing users in during a rolling upgrade.
func TestMigrationKeepsDevicesSignedIn(t *testing.T) {
	withOldSchema(t, 80, func(t *testing.T, at storage.Location, old *storage.DB) {
		now := time.Now()
		signIn := func(device string) {
			database.Exec(t, old,
				`INSERT INTO devices (id, person, secret, label, created_at, used_at) VALUES ($1, 7, $2, '', $3, $3)`,
				device, accountdb.Hash(device), now.UnixMilli())
		}
		database.Exec(t, old, `INSERT INTO people (key, id, name, guest, seen_at) VALUES (7, 'u', 'Mira', 0, 1)`)
		database.Exec(
			t,
			old,
			`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
			VALUES (7, 'mira', 'mira', 'Mira', 'mira', '$x', 'owner', 'active', '', 1)`,
		)
		signIn("a")
		devices := []string{"a"}
		if !old.Postgres() { // a SQLite file has one server
			require.NoError(t, old.Close())
		}
		store := accountdb.New(database.Open(t, at))
		if old.Postgres() {
			signIn("b")
			devices = append(devices, "b")
			require.NoError(t, old.Close())
		}
		for _, id := range devices {
			a, _, err := store.Device(t.Context(), id, now)
			require.NoError(t, err)
			require.Equal(t, "mira", a.Login)
		}
		ended, err := store.RemoveDevicesOf(t.Context(), accountdb.OIDCSubject{})
		require.NoError(t, err)
		require.Empty(t, ended, "no provider has signed them in")
	})
}

func TestUpgradeAddsInviteCodesAndKeepsInvitations(t *testing.T) {
	withOldSchema(t, 131, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old, `INSERT INTO grants (room, id, kind, created_at)
			VALUES ('tea', 'inv_1', 'invitation', 1)`)
		require.NoError(t, old.Close())

		db := database.Open(t, at)
		require.Equal(t, 1, database.Count(t, db, "grants"))
		const year = 366 * 24 * 60 * 60 * 1000 // needs more than 32 bits
		want := codedb.Row{
			ID: "hash", Unsigned: "a.b", Invitation: "inv_2", Room: "tea", Creator: "ada",
			TTL: year, Expires: 57 * year,
		}
		require.NoError(t, db.Write(t.Context(), func(q storage.Querier) error {
			return codedb.Insert(t.Context(), q, want, "")
		}))
		got, _, err := codedb.Find(t.Context(), db, want.ID)
		require.NoError(t, err)
		require.Equal(t, want, got)
	})
}

func TestUpgradeKeepsBansWithoutDetails(t *testing.T) {
	withOldSchema(t, 132, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old,
			`INSERT INTO user_bans (id, reason, created_at, expires_at) VALUES ('troll', 'spam', 1, 0)`)
		require.NoError(t, old.Close())

		bans, err := accountdb.New(database.Open(t, at)).Bans(t.Context(), "", 10, time.Now())
		require.NoError(t, err)
		require.Len(t, bans, 1)
		require.Equal(t, []string{"spam", "", ""}, []string{bans[0].Reason, bans[0].Name, bans[0].By})
	})
}

func TestUpgradeLeavesTheNewRoomSettingsOff(t *testing.T) {
	withOldSchema(t, 133, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old, `INSERT INTO conversations (id, kind, unique_key, name, maker, last_at, keep)
			VALUES (1, 'room', 'room tea', 'tea', 0, 1, -1)`)
		database.Exec(t, old, `INSERT INTO rooms (name, title, topic, enter, speak, keep, places, conversation, locked,
			locked_at, network, created_at, removed_at, changed) VALUES ('tea', 'Tea', '', 'members', 'all', -1, 0, 1, 0, 0, '', 1, 0, 1)`)
		database.Exec(t, old, `UPDATE room_changes SET last = 1`)
		require.NoError(t, old.Close())

		stored, err := storage.ReadValue(
			t.Context(),
			database.Open(t, at),
			func(q storage.Querier) (roomdb.Changes, error) {
				return roomdb.Since(t.Context(), q, 0)
			},
		)
		require.NoError(t, err)
		require.Len(t, stored.Rooms, 1)
		tea := stored.Rooms[0]
		require.Equal(t, "members", tea.Enter)
		require.False(t, tea.RemoveUnadmitted || tea.AnnounceReaders)
		require.Zero(t, tea.LinksSince)
	})
}
