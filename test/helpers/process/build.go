package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// buildFlags returns the server's `go build` flags. `make test-all` sets TEST_SERVER_FLAGS to enable the race detector
// in the server but not in most tests that start it. Otherwise the server inherits the caller's race setting.
func buildFlags() []string {
	if given := os.Getenv("TEST_SERVER_FLAGS"); given != "" {
		return strings.Fields(given)
	}
	info, _ := debug.ReadBuildInfo()
	if info != nil && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		return []string{race}
	}
	return []string{"-trimpath"} // same as `make build`, to reuse the build cache
}

const race = "-race"

// Build builds the server and returns its path. The binary in bin/test is shared by all packages and must not be
// modified. HUBBUB_BLACKBOX_BINARY overrides it: the Makefile names bin/hubbub there, or a release.
//
// Tests that use it must call NoteSources.
func Build(ctx context.Context) (string, error) {
	if given := os.Getenv("HUBBUB_BLACKBOX_BINARY"); given != "" {
		return given, nil
	}
	root, err := findSources(ctx)
	if err != nil {
		return "", fmt.Errorf("looking for the server's sources: %w", err)
	}
	// Serialize builds across packages. go.mod cannot serve as the lock, since the go command locks it.
	lock, err := os.Open(filepath.Join(root, "cmd", "hubbub")) //nolint:gosec // of this module
	if err != nil {
		return "", fmt.Errorf("building the server: %w", err)
	}
	defer func() { _ = lock.Close() }()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("waiting for other builds of the server: %w", err)
	}
	flags, name, cgo := buildFlags(), "hubbub", "0"
	if slices.Contains(flags, race) {
		name, cgo = name+race, "1" // only the race detector needs cgo
	}
	path := filepath.Join(root, "bin", "test", name)
	//nolint:gosec // the flags are the tests' own
	build := exec.CommandContext(ctx, "go", append(append([]string{"build", "-o", path}, flags...), command)...)
	build.Env = append(os.Environ(), "CGO_ENABLED="+cgo)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the server: %w\n%s", err, out)
	}
	// `go test` keys its cache on the size and mtime of binaries that a test runs, and the build has just changed the
	// mtime. Reset it; NoteSources tracks real changes.
	if err := os.Chtimes(path, time.Time{}, time.Unix(0, 0)); err != nil {
		return "", fmt.Errorf("building the server: %w", err)
	}
	return path, nil
}

const command = "hubbub/cmd/hubbub"

// sources lists the directories of the server's packages in this module. Build sets it.
var sources struct {
	sync.Mutex
	folders []string
	noted   bool
}

// NoteSources invalidates cached test results when the server's sources change. `go test` tracks files and directories
// that a test opens, but not those read by a subprocess or in TestMain, hence the t parameter.
func NoteSources(t testing.TB) {
	t.Helper()
	sources.Lock()
	defer sources.Unlock()
	if sources.noted {
		return
	}
	sources.noted = true
	for _, folder := range sources.folders {
		if _, err := os.ReadDir(folder); err != nil {
			t.Fatalf("noting the server's sources: %v", err)
		}
	}
}

// findSources sets sources, and returns the module's root.
func findSources(ctx context.Context) (root string, err error) {
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-f",
		"{{with .Module}}{{if .Main}}{{.Dir}}\t{{$.Dir}}{{end}}{{end}}", command)
	out, err := list.Output()
	if err != nil {
		return "", err
	}
	var folders []string
	for line := range strings.Lines(string(out)) {
		if module, folder, found := strings.Cut(strings.TrimSpace(line), "\t"); found {
			root, folders = module, append(folders, folder)
		}
	}
	sources.Lock()
	defer sources.Unlock()
	sources.folders = folders
	return root, nil
}
