// Package packaging has the tests of the installation scripts.
package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
)

const unitPath = "lib/systemd/system/hubbub.service"

// install runs scripts/install with a stand-in for the binary.
func install(t *testing.T, destdir, prefix string) (output string, err error) {
	t.Helper()
	logcapture.File(t, "../scripts/install") // invalidates the cached result when these change
	logcapture.File(t, "../deploy/hubbub.service")
	binary := filepath.Join(t.TempDir(), "hubbub")
	require.NoError(t, os.WriteFile(binary, []byte("#!/bin/sh\n"), 0o700))
	cmd := exec.Command("../scripts/install", binary, prefix)
	cmd.Env = append(os.Environ(), "DESTDIR="+destdir, "HOME=/srv/someone")
	printed, err := cmd.CombinedOutput()
	return string(printed), err
}

func TestInstalledUnitStartsTheInstalledBinary(t *testing.T) {
	here, err := os.Getwd()
	require.NoError(t, err)
	for _, c := range []struct{ prefix, folder, command string }{
		{"/usr", "/usr", "/usr/bin/hubbub"},
		{"/opt/hubbub/", "/opt/hubbub", "/opt/hubbub/bin/hubbub"},
		{"/opt/R&D 100%", "/opt/R&D 100%", `"/opt/R&D 100%%/bin/hubbub"`},
		{"~/apps", "/srv/someone/apps", "/srv/someone/apps/bin/hubbub"},
		{"relative", here + "/relative", ""},
	} {
		destdir := t.TempDir()
		output, err := install(t, destdir, c.prefix)
		require.NoError(t, err, output)
		assert.FileExists(t, filepath.Join(destdir, c.folder, "bin", "hubbub"))
		if unit := logcapture.File(t, filepath.Join(destdir, c.folder, unitPath)); c.command != "" {
			assert.Contains(t, unit, "\nExecStart="+c.command+" serve --config=/etc/hubbub/hubbub.yaml\n")
		}
	}
	output, err := install(t, t.TempDir(), "/opt/it's")
	require.Error(t, err)
	assert.Contains(t, output, "must not contain quotes")
}

func TestInstalledUnitPassesSystemdAnalyze(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("systemd-analyze is not installed")
	}
	prefix := filepath.Join(t.TempDir(), "a prefix")
	output, err := install(t, "", prefix)
	require.NoError(t, err, output)
	printed, err := exec.Command("systemd-analyze", "verify", filepath.Join(prefix, unitPath)).CombinedOutput()
	require.NoError(t, err, string(printed))
	assert.NotContains(t, string(printed), "hubbub.service")
}
