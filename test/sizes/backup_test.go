package sizes_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/database"
	"hubbub/test/helpers/s3"
)

// BenchmarkBackup measures backup, restore and doctor on a server with one file of 10 kB per hundred messages: with
// SQLite and folders, and with PostgreSQL and buckets on this machine.
func BenchmarkBackup(b *testing.B) {
	for _, posts := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("posts=", posts), func(b *testing.B) {
			d := prepare(b, fmt.Sprint("backup", posts), func(d data) {
				d.attach(b, talk(b, d, posts), posts/100, 10_000)
			})
			// A child's peak RSS starts at that of this process, which has just written the messages.
			debug.FreeOSMemory()
			require.NoError(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))
			folder := b.TempDir()
			d.command(b, "backup", "backup", folder)
			d.command(b, "backup_again", "backup", folder)
			d.command(b, "doctor", "doctor", "--backups="+folder)
			data{filepath.Join(b.TempDir(), "restored")}.command(b, "restore", "restore", folder)
			b.Run("servers", func(b *testing.B) {
				bucket := "s3+http://key:secret@" + s3.Start(b) + "/files/%s?region=us-east-1"
				backups := fmt.Sprintf(bucket, "backups")
				on := func(arguments ...string) []string {
					return append(arguments, "--files="+fmt.Sprintf(bucket, "uploads"))
				}
				postgres, node := "--database="+database.NewPostgres(b).URL(), data{b.TempDir()}
				node.command(b, "restore", on("restore", folder, postgres)...)
				node.command(b, "backup", on("backup", backups, postgres)...)
				node.command(b, "backup_again", on("backup", backups, postgres)...)
				node.command(b, "doctor", on("doctor", "--backups="+backups, postgres)...)
			})
		})
	}
}
