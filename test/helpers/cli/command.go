package cli

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

// Command runs the binary with these arguments and extra environment variables. It is killed with the test.
func Command(t *testing.T, env []string, args ...string) *exec.Cmd {
	t.Helper()
	process.NoteSources(t)
	cmd := exec.CommandContext(t.Context(), binary, args...) //nolint:gosec // the arguments are the tests' own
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

// WithoutProgress removes the progress lines from standard error.
func WithoutProgress(stderr string) string { return progressLine.ReplaceAllString(stderr, "") }

// Child is a running command.
type Child struct {
	*testing.T
	Cmd            *exec.Cmd
	Stdout, Stderr logcapture.Text
	Ended          chan struct{} // closed once the process has exited and its output is read
}

// Launch starts a command. If the test fails, it logs the command's standard error.
func Launch(t *testing.T, cmd *exec.Cmd) *Child {
	t.Helper()
	c := &Child{T: t, Cmd: cmd, Ended: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &c.Stdout, &c.Stderr
	cmd.WaitDelay = time.Second // for subprocesses that inherit its pipes
	require.NoError(t, cmd.Start())
	go func() {
		defer close(c.Ended)
		_ = cmd.Wait() // the exit code is in ProcessState
	}()
	t.Cleanup(func() {
		<-c.Ended
		if t.Failed() {
			t.Logf("stderr of %q:\n%s", cmd.Args[1:], &c.Stderr)
		}
	})
	return c
}

// Await waits for a pattern in the command's output and returns its first group.
func (c *Child) Await(in *logcapture.Text, pattern string) string {
	c.Helper()
	wanted := regexp.MustCompile(pattern)
	wait.Until(c, pattern, func() bool { return wait.IsClosed(c.Ended) || wanted.MatchString(in.String()) })
	found := wanted.FindStringSubmatch(in.String())
	require.NotNil(c, found, "the process exited without %s", pattern)
	return found[1]
}

// End waits until the command exits.
func (c *Child) End() Result {
	c.Helper()
	wait.Receive(c, "the command exits", c.Ended)
	return Result{c.Cmd.ProcessState.ExitCode(), c.Stdout.String(), WithoutProgress(c.Stderr.String())}
}

// Signal sends a signal, waits until the command exits, and returns its exit code.
func (c *Child) Signal(sig syscall.Signal) (code int) {
	c.Helper()
	require.NoError(c, c.Cmd.Process.Signal(sig))
	return c.End().Code
}

// Result is the outcome of a finished command.
type Result struct {
	Code           int
	Stdout, Stderr string
}

// Printed returns the output of a command that must succeed.
func (r Result) Printed(t *testing.T) string {
	t.Helper()
	require.Zero(t, r.Code, "%+v", r)
	return r.Stdout
}

// WantRefusal checks that a command printed no output and reported the error.
func (r Result) WantRefusal(t *testing.T, code int, says ...string) {
	t.Helper()
	assert.Equal(t, code, r.Code, r.Stderr)
	assert.Empty(t, r.Stdout)
	assert.NotEmpty(t, r.Stderr)
	for _, text := range says {
		assert.Contains(t, r.Stderr, text)
	}
}

// Run runs a command to completion.
func Run(t *testing.T, env []string, args ...string) Result {
	t.Helper()
	return Launch(t, Command(t, env, args...)).End()
}

// RunWithInput runs a command to completion with a pipe as its input.
func RunWithInput(t *testing.T, home, input string, args ...string) Result {
	t.Helper()
	cmd := Command(t, []string{"HOME=" + home, "XDG_CONFIG_HOME=" + home}, args...)
	cmd.Stdin = strings.NewReader(input)
	return Launch(t, cmd).End()
}
