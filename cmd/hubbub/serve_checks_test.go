package main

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

	"hubbub/test/helpers/wait"
)

func TestStartWarnsOfLostData(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	runHere(t, nil, "backup", backups, "--data="+data).printed(t)
	empty := startServer(t, nil, "--data="+t.TempDir(), "--backups="+backups)
	empty.await(&empty.stderr, `("WARN".*1 backup of other data.*backups_foreign.*hubbub restore)`)
}

func TestStartWarnsOnlyOfWhatItsBackupWillNotFix(t *testing.T) {
	t.Parallel()
	for backups, want := range map[string][]string{t.TempDir(): nil, t.TempDir() + "/unmounted": {"backups_absent"}} {
		s := startServer(t, nil, "--data="+t.TempDir(), "--backups="+backups)
		s.await(&s.stderr, `("backup verified")`)
		assert.Len(t, s.stderr.Lines(`"finding"`), len(want))
		for _, code := range want {
			assert.Contains(t, s.logged(), code)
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
	s := startServer(t, nil, "--data="+t.TempDir(), "--backups=s3+http://k:s@"+address+"/bucket?region=r")
	wait.Receive(t, "the check lists the backups", requested)
	assert.Zero(t, s.signal(syscall.SIGTERM))
	assert.NotContains(t, s.logged(), "check_failed", "the start or the stop has waited for the check's timeout")
}

func TestStartWarnsOfSkippedConfigurationFile(t *testing.T) {
	t.Parallel()
	data, config := "--data="+t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(config, []byte("backup-keep: 28"), 0o600))
	s := startServer(t, nil, data, "--config="+config)
	s.await(&s.stderr, `(backups_off)`)
	s.signal(syscall.SIGTERM)
	assert.Contains(t, s.logged(), "set --backups, or remove --backup-keep")
	assert.NotContains(t, s.logged(), "not using the configuration file")
	for _, command := range []string{"check", "show"} {
		assert.Contains(t, runHere(t, nil, "config", command, data).stderr, "--config="+config, command)
	}
	s = startServer(t, nil, data)
	s.await(&s.stderr, `(not using the configuration file.*--config=`+config+`)`)
}
