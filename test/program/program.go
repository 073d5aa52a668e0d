// Package program finds the programs that tests run beside Hubbub, as a database server.
package program

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// Find returns the path of a program, which is looked for at these patterns of [filepath.Glob] and
// then in PATH. The test fails without it. `make test` skips the test, whatever is installed, so
// that it runs the same tests in the same time on each machine.
func Find(t testing.TB, name string, patterns ...string) string {
	t.Helper()
	if testing.Short() {
		t.Skipf("it needs %s: make test-all runs it", name)
	}
	for _, pattern := range patterns {
		if found, _ := filepath.Glob(pattern); len(found) > 0 {
			return found[len(found)-1]
		}
	}
	if path, err := exec.LookPath(name); err == nil {
		return path
	}
	t.Fatalf("there is no %s: scripts/install-test-deps all installs it", name)
	return ""
}
