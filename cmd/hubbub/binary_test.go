package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// aSecret has the minimum length of an API key secret.
const aSecret = "0123456789abcdef0123456789abcdef"

// testKey makes a server accept tokens from package people.
var testKey = "--api-key=" + testclient.TestKey.Flag()

// binary is the path of the command under test, built once by TestMain.
var binary string

func TestMain(m *testing.M) {
	var err error
	if binary, err = process.Build(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	for _, variable := range os.Environ() { // the developer's own settings
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "HUBBUB_") {
			_ = os.Unsetenv(name)
		}
	}
	_ = os.Setenv("XDG_DATA_HOME", filepath.Join(filepath.Dir(binary), "no-data")) // nor the developer's servers
	os.Exit(m.Run())
}

// command runs the binary with these arguments and extra environment variables. It is killed with the test.
func command(t *testing.T, env []string, args ...string) *exec.Cmd {
	t.Helper()
	process.NoteSources(t)
	cmd := exec.CommandContext(t.Context(), binary, args...)
	cmd.Env = append(
		os.Environ(),
		"XDG_DATA_HOME="+t.TempDir(),
		"GORACE=atexit_sleep_ms=0",
	) // otherwise a binary built with -race exits a second late
	cmd.Env = append(cmd.Env, env...)
	return cmd
}

// progressLine is what backup, restore and doctor print when a step takes long, which depends on the machine.
var progressLine = regexp.MustCompile(`(?m)^[a-z]+ing\b[^\n]* \((\d+m)?\d+s\)\n`)

func withoutProgress(stderr string) string { return progressLine.ReplaceAllString(stderr, "") }

// child is a running command.
type child struct {
	*testing.T
	cmd            *exec.Cmd
	stdout, stderr logcapture.Text
	ended          chan struct{} // closed once the process has exited and its output is read
}

func launch(t *testing.T, cmd *exec.Cmd) *child {
	t.Helper()
	c := &child{T: t, cmd: cmd, ended: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &c.stdout, &c.stderr
	cmd.WaitDelay = time.Second // for subprocesses that inherit its pipes
	require.NoError(t, cmd.Start())
	go func() {
		defer close(c.ended)
		_ = cmd.Wait() // the exit code is in ProcessState
	}()
	t.Cleanup(func() {
		<-c.ended
		if t.Failed() {
			t.Logf("stderr of %q:\n%s", cmd.Args[1:], &c.stderr)
		}
	})
	return c
}

// await waits for a pattern in the command's output and returns its first group.
func (c *child) await(in *logcapture.Text, pattern string) string {
	c.Helper()
	wanted := regexp.MustCompile(pattern)
	wait.Until(c, pattern, func() bool { return wait.IsClosed(c.ended) || wanted.MatchString(in.String()) })
	found := wanted.FindStringSubmatch(in.String())
	require.NotNil(c, found, "the process exited without %s", pattern)
	return found[1]
}

// result is the outcome of a finished command.
type result struct {
	code           int
	stdout, stderr string
}

// end waits until the command exits.
func (c *child) end() result {
	c.Helper()
	wait.Receive(c, "the command exits", c.ended)
	return result{c.cmd.ProcessState.ExitCode(), c.stdout.String(), withoutProgress(c.stderr.String())}
}

// signal sends a signal, waits until the command exits, and returns its exit code.
func (c *child) signal(sig syscall.Signal) (code int) {
	c.Helper()
	require.NoError(c, c.cmd.Process.Signal(sig))
	return c.end().code
}

// runBinary runs a command to completion.
func runBinary(t *testing.T, env []string, args ...string) result {
	t.Helper()
	return launch(t, command(t, env, args...)).end()
}

// runHere runs a command in-process, which is much cheaper than runBinary. Tests that pass environment variables cannot
// be parallel.
func runHere(t *testing.T, env []string, args ...string) result {
	t.Helper()
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	var stdout, stderr logcapture.Text
	ended := make(chan int, 1)
	go func() { ended <- run(args, &stdout, &stderr) }()
	code := wait.Receive(t, "the command exits", ended)
	return result{code, stdout.String(), withoutProgress(stderr.String())}
}

// printed returns the output of a command that must succeed.
func (r result) printed(t *testing.T) string {
	t.Helper()
	require.Zero(t, r.code, "%+v", r)
	return r.stdout
}

// wantRefusal checks that a command printed no output and reported the error.
func (r result) wantRefusal(t *testing.T, code int, says ...string) {
	t.Helper()
	assert.Equal(t, code, r.code, r.stderr)
	assert.Empty(t, r.stdout)
	assert.NotEmpty(t, r.stderr)
	for _, text := range says {
		assert.Contains(t, r.stderr, text)
	}
}

// serving are the arguments for a server on ephemeral ports.
func serving(more ...string) []string {
	return append([]string{"serve", "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0"}, more...)
}

// runningServer is a running `hubbub serve`.
type runningServer struct {
	*child
	testclient.Endpoint
	admin string // without a trailing slash
}

// launchServer starts a server, without persistence unless args enable it. It does not wait for readiness.
func launchServer(t *testing.T, env []string, args ...string) *runningServer {
	t.Helper()
	s := &runningServer{child: launch(t, command(t, env, append(serving("--data=memory"), args...)...))}
	s.admin = "http://" + s.await(&s.stderr, `"admin":"([^"]+)"`)
	return s
}

// startServer starts a server and waits until it is ready.
func startServer(t *testing.T, env []string, args ...string) *runningServer {
	t.Helper()
	s := launchServer(t, env, args...)
	s.URL = s.await(&s.stdout, `ready: (https?://\S+?)/?\s`)
	return s
}

func (s *runningServer) logged() string { return s.stderr.String() }

// ownersLink returns the first owner's setup link.
func (s *runningServer) ownersLink() string {
	return s.await(&s.stdout, `Make it yours: +(https?://\S+)\s`)
}

// invitation returns the invite link that a private server prints.
func (s *runningServer) invitation() string {
	return s.await(&s.stdout, `(https://\S+/r/\S+#token=\S+)\s`)
}

// startNodes starts a cluster with extra flags. The caller stops it.
func startNodes(t *testing.T, count int, more ...string) process.Cluster {
	t.Helper()
	process.NoteSources(t)
	nodes, err := process.StartCluster(
		t.Context(),
		count,
		wait.Timeout,
		func(flags []string) (*process.Process, error) {
			return process.Start(process.Config{
				Command: slices.Concat([]string{binary, "serve"}, flags, more),
				Env:     []string{"XDG_DATA_HOME=" + t.TempDir()},
			})
		},
	)
	require.NoError(t, err)
	return nodes
}

// closedAddress is an address with no listener.
func closedAddress(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("%s:%d", loopback.Host(t), loopback.Port)
}
