package backup

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/wait"
)

func TestStartWarnsOfLostData(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	cli.Run(t, nil, "backup", backups, "--data="+data).Printed(t)
	empty := cli.StartServer(t, nil, "--data="+t.TempDir(), "--backups="+backups)
	empty.Await(&empty.Stderr, `("WARN".*1 backup of other data.*backups_foreign.*hubbub restore)`)
}

func TestStartWarnsOnlyOfWhatItsBackupWillNotFix(t *testing.T) {
	t.Parallel()
	for backups, want := range map[string][]string{t.TempDir(): nil, t.TempDir() + "/unmounted": {"backups_absent"}} {
		s := cli.StartServer(t, nil, "--data="+t.TempDir(), "--backups="+backups)
		s.Await(&s.Stderr, `("backup verified")`)
		assert.Len(t, s.Stderr.Lines(`"finding"`), len(want))
		for _, code := range want {
			assert.Contains(t, s.Logged(), code)
		}
	}
}

func TestSilentBackupDestinationDelaysNeitherStartNorStop(t *testing.T) {
	t.Parallel()
	requested := make(chan struct{}, 1)
	bucket := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case requested <- struct{}{}:
		default:
		}
		<-r.Context().Done()
	}))
	t.Cleanup(bucket.Close)
	address := bucket.Listener.Addr().(*net.TCPAddr).String()
	s := cli.StartServer(t, nil, "--data="+t.TempDir(), "--backups=s3+http://k:s@"+address+"/bucket?region=r")
	wait.Receive(t, "the check lists the backups", requested)
	assert.Zero(t, s.Signal(syscall.SIGTERM))
	assert.NotContains(t, s.Logged(), "check_failed", "the start or the stop has waited for the check's timeout")
}

func TestStartWarnsOfSkippedConfigurationFile(t *testing.T) {
	t.Parallel()
	data, config := "--data="+t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(config, []byte("backup-keep: 28"), 0o600))
	s := cli.StartServer(t, nil, data, "--config="+config)
	s.Await(&s.Stderr, `(backups_off)`)
	s.Signal(syscall.SIGTERM)
	assert.Contains(t, s.Logged(), "set --backups, or remove --backup-keep")
	assert.NotContains(t, s.Logged(), "not using the configuration file")
	for _, command := range []string{"check", "show"} {
		assert.Contains(t, cli.Run(t, nil, "config", command, data).Stderr, "--config="+config, command)
	}
	s = cli.StartServer(t, nil, data)
	s.Await(&s.Stderr, `(not using the configuration file.*--config=`+config+`)`)
}
