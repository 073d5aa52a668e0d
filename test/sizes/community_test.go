package sizes_test

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/wait"
)

const (
	communityMembers = 10_000
	communityOnline  = 1000
	communityRooms   = 200
	postsPerRoom     = 5000
)

// BenchmarkCommunity measures unread state and mentions with 10,000 members, 200 rooms and a million messages, none of
// which the members have read.
func BenchmarkCommunity(b *testing.B) {
	d := prepare(b, "community", func(d data) { fillCommunity(b, d) })
	s := d.serve(b)
	ada, bea := s.asOwner(b), s.connect(b, client.ConnectParams{Token: s.signIn(b, member).Token}, nil)
	var room string
	list := func(b *testing.B) {
		all, err := bea.Conversations(s.ctx)
		require.NoError(b, err)
		require.Len(b, all, communityRooms)
		require.Positive(b, all[0].Mentions)
		room = all[0].ID
	}
	s.measure(b, "unread_counts_first_time", 1, list)
	s.measure(b, "unread_counts", 10, list)
	for i := range 10 {
		require.NoError(b, bea.Block(s.ctx, fmt.Sprint("user", i+1)))
	}
	s.measure(b, "unread_counts_with_ten_blocks", 10, list)
	s.measure(b, "inbox", 10, func(b *testing.B) {
		entries, err := bea.Mentions(s.ctx)
		require.NoError(b, err)
		require.Len(b, entries, 50)
	})
	s.measure(b, "read_all", 1, func(b *testing.B) { require.NoError(b, bea.MarkAllRead(s.ctx)) })

	var received atomic.Int64
	for i := range communityOnline {
		c := s.connect(b, client.ConnectParams{Token: deviceToken(i + 1)}, func(n client.Notification) {
			if n.Method == "post" { //nolint:usestdlibvars // a notification, not HTTP
				received.Add(1)
			}
		})
		require.NoError(b, c.Call(s.ctx, "conversations", map[string]any{"conversation": room}, nil))
	}
	post := func(text string) func(b *testing.B) {
		return func(b *testing.B) {
			received.Store(0)
			_, err := ada.Post(s.ctx, client.PostParams{Conversation: room, Text: text, ParseMentions: true})
			require.NoError(b, err)
			wait.Until(b, "all have the message", func() bool { return received.Load() == communityOnline })
			time.Sleep(100 * time.Millisecond) // in which the server finds out whose devices it pushes to
		}
	}
	s.measure(b, "everyone", 10, post("@everyone doors open"))
	s.measure(b, "here", 5, post("@here doors open"))

	// One message, measured before its pushes go out 3 s later.
	service := httptest.NewServer(http.NotFoundHandler())
	defer service.Close()
	db, err := storage.OpenShared(b.Context(), storage.Location{File: d.database()})
	require.NoError(b, err)
	database.Exec(b, db, `INSERT INTO push_devices
		SELECT id, person, $1 || id, x'00', x'00', '', 0 FROM devices WHERE label = 'seeded'`, service.URL+"/")
	require.NoError(b, db.Close())
	s.measure(b, "everyone_queueing_10000_pushes", 1, func(b *testing.B) {
		post("@everyone last call")(b)
		d.await(b, `SELECT count(*) = 0 FROM pushes`)
	})
	require.NoError(b, s.Stop())
}

func deviceToken(n int) string { return fmt.Sprint(identity.DeviceTokenPrefix, "seeded", n) }

// fillCommunity writes the rows directly, without the search index. One message in 500 mentions everyone, and another
// mentions the member.
func fillCommunity(b *testing.B, d data) {
	b.Helper()
	s := d.serve(b)
	ada := s.asOwner(b)
	for i := range communityRooms {
		_, err := ada.MakeRoom(s.ctx, fmt.Sprint("room", i), client.RoomSettings{})
		require.NoError(b, err)
	}
	require.NoError(b, s.Stop())
	const numbers = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $1) `
	now := time.Now().UnixMilli()
	d.write(b, func(db *storage.DB) {
		database.Exec(b, db, numbers+`INSERT INTO people (id, name, guest, seen_at)
			SELECT 'user' || i, 'Person ' || i, 0, $2 FROM n`, communityMembers, now)
		database.Exec(
			b,
			db,
			`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
			SELECT key, id, id, name, lower(name), '', 'member', 'active', '', 0 FROM people WHERE id LIKE 'user%'`,
		)
		database.Exec(
			b,
			db,
			numbers+`INSERT INTO posts (conversation, seq, change, id, sender, at, body, details, reactions)
			SELECT c.id, i, i, i * $2 + c.id, 3 + (i * 7 + c.id * 131) % $3, $4, 'Is anybody up for a round tonight?', '', ''
			FROM conversations c CROSS JOIN n`,
			postsPerRoom,
			communityRooms,
			communityMembers,
			now,
		)
		database.Exec(b, db, `INSERT INTO mentions (conversation, person, seq)
			SELECT conversation, seq % 500 * (SELECT key FROM people WHERE id = $1), seq FROM posts WHERE seq % 500 < 2`, member)
		database.Exec(b, db, `UPDATE conversations SET last_seq = $1, changes = $1, last_at = $2`, postsPerRoom, now)
		database.Exec(b, db, `UPDATE post_ids SET last = (SELECT max(id) FROM posts)`)
		require.NoError(b, db.Write(b.Context(), func(q storage.Querier) error {
			for i := 1; i <= communityMembers; i++ {
				secret := accountdb.Hash(deviceToken(i))
				if _, err := q.ExecContext(
					b.Context(),
					`INSERT INTO devices (id, person, secret, label, created_at, used_at)
					SELECT $1, key, $2, 'seeded', $3, $3 FROM people WHERE id = $4`,
					hex.EncodeToString(secret[:10]),
					secret,
					now,
					fmt.Sprint("user", i),
				); err != nil {
					return err
				}
			}
			return nil
		}))
	})
}
