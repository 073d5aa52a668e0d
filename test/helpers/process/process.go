// Package process builds and runs the real server binary for black-box tests.
//
//	path, err := process.Build(ctx)
//	p, err := process.Start(process.Config{Command: []string{path, "serve", "--listen=127.0.0.1:8080"}})
//	url, err := p.Ready(30 * time.Second)
//	err = p.Stop()
//
// It relies only on the server's ready line, its "serving" log entry and its signal handling.
package process

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"hubbub/test/helpers/logcapture"
)

// stopTimeout is far above the documented 5 s because the race detector is slow on a busy machine.
const stopTimeout = time.Minute

// Config says what to run.
type Config struct {
	Command []string // the path and its arguments
	Env     []string // added to this process's environment
	Input   []byte   // its standard input
	Folder  string   // its working directory, if not this process's
}

// Process is a running server. Its methods are safe for concurrent use.
type Process struct {
	cmd     *exec.Cmd
	log     log
	printed logcapture.Text
	ready   chan string // the address of the ready line
	serving chan Addresses
	ended   chan struct{}
	err     error // how it ended; set before ended is closed
}

// Start starts a server without waiting until it is ready. The caller ends it by Stop or Kill.
func Start(cfg Config) (*Process, error) {
	// No context: the process must outlive the test's, so that Stop can shut it down gracefully.
	//nolint:gosec,noctx // as above; the command is the tests' own
	cmd := exec.Command(cfg.Command[0], cfg.Command[1:]...)
	p := &Process{cmd: cmd, ready: make(chan string, 1), serving: make(chan Addresses, 1), ended: make(chan struct{})}
	p.log.serving = p.serving
	cmd.Env = append(
		os.Environ(),
		"GORACE=atexit_sleep_ms=0",
	) // otherwise a binary built with -race exits a second late
	cmd.Env = append(cmd.Env, cfg.Env...)
	cmd.Dir = cfg.Folder
	if cfg.Input != nil {
		cmd.Stdin = bytes.NewReader(cfg.Input)
	}
	cmd.Stderr = &p.log
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("starting the server: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("starting the server: %w", err)
	}
	go p.watch(stdout)
	return p, nil
}

var address = regexp.MustCompile(`(https?|udp)://\S+`)

// watch lives as long as the process.
func (p *Process) watch(stdout io.Reader) {
	defer close(p.ended)
	for lines := bufio.NewScanner(io.TeeReader(stdout, &p.printed)); lines.Scan(); {
		if url := address.FindString(lines.Text()); url != "" {
			select {
			case p.ready <- strings.TrimSuffix(url, "/"):
			default:
			}
		}
	}
	p.err = p.cmd.Wait()
}

// Ready waits for the ready line and returns its URL without a trailing slash. Call it only once.
func (p *Process) Ready(timeout time.Duration) (url string, err error) {
	return await(p, p.ready, timeout)
}

// Serving waits until the server logs its bound addresses. Call it only once.
func (p *Process) Serving(timeout time.Duration) (Addresses, error) {
	return await(p, p.serving, timeout)
}

func await[T any](p *Process, said <-chan T, timeout time.Duration) (what T, err error) {
	select {
	case what = <-said:
		return what, nil
	case <-p.ended:
		return what, fmt.Errorf("the server ended before it was ready: %w\n%s",
			errors.Join(errors.New("exited"), p.err), p.Log())
	case <-time.After(timeout):
		return what, fmt.Errorf("the server said nothing of being ready in %s\n%s", timeout, p.Log())
	}
}

// ID is the process id.
func (p *Process) ID() int { return p.cmd.Process.Pid }

// CPUTime returns the user and system time that the process has used, in steps of 10 ms. It needs Linux.
func (p *Process) CPUTime() time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.ID()))
	if err != nil {
		<-p.ended
		return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()
	}
	// utime and stime are fields 14 and 15 of proc_pid_stat(5), and field 3 follows the command's name.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	var user, system int64
	_, _ = fmt.Sscan(fields[14-3]+" "+fields[15-3], &user, &system) // the kernel writes numbers
	return time.Duration(user+system) * 10 * time.Millisecond
}

// Signal sends a signal, and after SIGSTOP waits until it has taken effect. A process that has ended already is no error.
func (p *Process) Signal(s syscall.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("sending %s to the server: %w", s, err)
	}
	for deadline := time.Now().Add(stopTimeout); s == syscall.SIGSTOP && p.hasLiveThread(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("the server still runs %s after SIGSTOP", stopTimeout)
		}
	}
	return nil
}

// hasLiveThread reports whether a thread is neither stopped nor dead (proc_pid_stat(5)). One thread handles SIGSTOP for
// all, so on a busy machine the others go on serving requests until that one is scheduled.
func (p *Process) hasLiveThread() bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", p.ID())) // the pattern is valid
	return slices.ContainsFunc(threads, func(path string) bool {
		stat, err := os.ReadFile(path) //nolint:gosec // it is under /proc
		state := bytes.TrimSpace(stat[bytes.LastIndexByte(stat, ')')+1:])
		return err == nil && len(state) > 0 && !strings.ContainsRune("TZX", rune(state[0]))
	})
}

// Kill sends SIGKILL and waits for the process to exit.
func (p *Process) Kill() error {
	err := p.Signal(syscall.SIGKILL)
	if err == nil {
		<-p.ended
	}
	return err
}

// Ended is closed when the process exits.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// Wait waits until the process has ended by itself or by a signal sent before, and returns nil when
// its exit code is 0.
func (p *Process) Wait(timeout time.Duration) error {
	select {
	case <-p.ended:
	case <-time.After(timeout):
		return fmt.Errorf("the server has not ended within %s\n%s", timeout, p.Log())
	}
	if p.err != nil {
		return fmt.Errorf("the server ended with: %w\n%s", p.err, p.Log())
	}
	return nil
}

// Stop sends SIGTERM, then SIGKILL after a timeout. It reports an unclean exit and any logged races or panics.
func (p *Process) Stop() error {
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	if err := p.Wait(stopTimeout); err != nil {
		return errors.Join(err, p.Kill())
	}
	return p.CheckLog()
}

// crashPattern matches races and panics in the log, as whole words because random IDs may contain them.
var crashPattern = regexp.MustCompile(`\bDATA RACE\b|\bpanic\b|\bfatal error\b`)

// CheckLog returns an error if the process has logged a data race or a panic.
func (p *Process) CheckLog() error {
	text := p.Log()
	if found := crashPattern.FindString(text); found != "" {
		return fmt.Errorf("the server logged %q:\n%s", found, text)
	}
	return nil
}

// Log is what the process has written to standard error so far.
func (p *Process) Log() string { return p.log.String() }

// Printed is what the process has written to standard output so far.
func (p *Process) Printed() string { return p.printed.String() }
