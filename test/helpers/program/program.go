// Package program locates external binaries that tests need, such as database servers.
package program

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"hubbub/test/helpers/tier"
)

// releaseOnly are the programs that only `make test-all` installs.
var releaseOnly = []string{"baresip", "sipp", "kamailio", "nginx", "caddy", "pocketsphinx_continuous"}

// Find looks for a binary at the [filepath.Glob] patterns, then in PATH, and fails the test if it is missing. A tier
// that does not install the program always skips the test, so that it runs the same tests on every machine.
func Find(t testing.TB, name string, patterns ...string) string {
	t.Helper()
	if slices.Contains(releaseOnly, name) {
		tier.All(t)
	}
	tier.CI(t)
	for _, pattern := range patterns {
		if found, _ := filepath.Glob(pattern); len(found) > 0 {
			return found[len(found)-1]
		}
	}
	if path, err := exec.LookPath(name); err == nil {
		return path
	}
	t.Fatalf("%s is not installed: scripts/install-test-deps all installs it", name)
	return ""
}

// FindCondaTool is like Find, for a binary that scripts/install-media-tools installs from conda-forge because Debian's
// is missing or too old. It skips the test if the binary is missing, since that script needs micromamba.
func FindCondaTool(t testing.TB, name string) string {
	t.Helper()
	tier.All(t)
	for dir, _ := filepath.Abs("."); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if path, err := exec.LookPath(filepath.Join(dir, ".cache", "media-tools", "bin", name)); err == nil {
			return path
		}
	}
	t.Skipf("requires %s: scripts/install-media-tools installs it", name)
	return ""
}
