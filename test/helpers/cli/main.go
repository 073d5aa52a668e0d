// Package cli runs the commands of the server binary, as an operator does.
package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hubbub/test/helpers/process"
)

// The documented exit codes. They are repeated here, so that a change in the binary fails a test.
const (
	ExitFailed   = 1
	ExitUsage    = 2
	ExitWarnings = 3 // of doctor
	ExitProblems = 4 // of doctor
	ExitConfig   = 78
)

// binary is the path of the command under test. Main sets it.
var binary string

// Main builds the binary, and runs a package's tests apart from the developer's own settings and servers. Call it from
// TestMain.
func Main(m *testing.M) (code int) {
	var err error
	if binary, err = process.Build(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "HUBBUB_") {
			_ = os.Unsetenv(name)
		}
	}
	_ = os.Setenv("XDG_DATA_HOME", filepath.Join(filepath.Dir(binary), "no-data"))
	return m.Run()
}
