package sizes_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
)

// BenchmarkFiles measures the export of a user with many uploads.
func BenchmarkFiles(b *testing.B) {
	const size = 10_000
	for _, n := range []int{2000, 20_000} {
		b.Run(fmt.Sprint("files=", n), func(b *testing.B) {
			d := prepare(b, fmt.Sprint("files", n), func(d data) { d.attach(b, d.room(b), n, size) })
			s := d.serve(b)
			who := s.HTTP
			who.Token = s.signIn(b, member).Token
			s.measure(b, "take_along", 1, func(b *testing.B) {
				require.Greater(b, download(b, who, "/v1/account/export?files=true"), int64(n*size))
			})
			copied := filepath.Join(b.TempDir(), "backup")
			d.command(b, "backup", "backup", copied)
			d.command(b, "backup_again", "backup", copied)
			data{filepath.Join(b.TempDir(), "restored")}.command(b, "restore", "restore", copied)
			s.measure(b, "delete_account", 1, func(b *testing.B) {
				c := s.connect(b, client.ConnectParams{Token: who.Token}, nil)
				require.NoError(b, c.Call(s.ctx, "delete_account", map[string]any{"current": secret}, nil))
				d.await(b, `SELECT count(*) FROM files`)
			})
		})
	}
}

// attach has the member send files, ten with each post.
func (d data) attach(b *testing.B, tea postdb.ID, files, size int) {
	b.Helper()
	id := func(i int) string { return fmt.Sprintf("%06dx", i) }
	d.write(b, func(db *storage.DB) {
		database.Exec(b, db, `WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < $1 - 1)
			INSERT INTO files (id, owner, holder, space, length, received, blobs, content, tidy, metadata, expires_at, details)
			SELECT printf('%06dx', i), $2, $2, $3, $3, $3, 1, 1, 1, '', $4,
			printf('{"id":"%06dx","name":"photo %d.jpg","type":"image/jpeg","kind":"image","size":%d}', i, i, $3) FROM n`,
			files, member, size, time.Now().Add(time.Hour).UnixMilli())
		say(b, db, files/10, func(n int) postdb.Draft {
			post := postdb.Draft{Conversation: tea, From: person.Person{ID: member, Name: member}}
			for i := range 10 {
				post.Files = append(post.Files, id(10*n+i))
			}
			return post
		})
	})
	for i := range files {
		path := blob.Path(filepath.Join(d.folder, "files"), id(i)+".1")
		require.NoError(b, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(b, os.WriteFile(path, make([]byte, size), 0o600))
	}
}
