package sizes_test

import (
	"fmt"
	"os"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/database"
)

// BenchmarkMigrate measures `hubbub migrate` to a PostgreSQL on this machine.
func BenchmarkMigrate(b *testing.B) {
	for _, posts := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("posts=", posts), func(b *testing.B) {
			d := prepare(b, fmt.Sprint("history", posts), func(d data) { talk(b, d, posts) })
			url := database.NewPostgres(b).URL()
			// A child's peak RSS starts at that of this process, which has just written the messages.
			debug.FreeOSMemory()
			require.NoError(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))
			d.command(b, "migrate", "migrate", "--database="+url)
		})
	}
}
