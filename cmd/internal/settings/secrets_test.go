package settings

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExposedSecrets(t *testing.T) {
	t.Parallel()
	folder, err := os.MkdirTemp("/tmp", "hubbub") //nolint:usetesting // others cannot enter the parents of t.TempDir
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	file := filepath.Join(folder, "hubbub.yaml")
	for _, c := range []struct {
		text         string
		file, folder os.FileMode
		want         []string
	}{
		{"api-key: a:secret\nroom-limit: 5", 0o644, 0o755, []string{"api-key"}},
		{"api-key: a:secret", 0o640, 0o755, nil},
		{"api-key: a:secret", 0o644, 0o750, nil},
		{"database: postgres://me@db:5432/x\nbackups: /mnt/a:b\nsip-trunk: sip:me@pbx:5060", 0o644, 0o755, nil},
		{
			"database: postgres://db/x?password=a\nredis: redis://:a@redis\nsip-trunk: sip:me:a@pbx", 0o644, 0o755,
			[]string{"database", "redis", "sip-trunk"},
		},
	} {
		require.NoError(t, os.WriteFile(file, []byte(c.text), 0o600))
		require.NoError(t, os.Chmod(file, c.file))
		require.NoError(t, os.Chmod(folder, c.folder))
		require.Equal(t, c.want, ExposedSecrets(file), "%+v", c)
	}
}
