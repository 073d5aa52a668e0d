// Package redis runs real Redis servers for tests, without persistence and each on its own loopback address:
// standalone, Redis Cluster or Sentinel. They stop with the test, even if it is killed.
package redis

import (
	"fmt"
	"io"
	"net"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

// Server is one redis-server. Call its methods only from the test goroutine.
type Server struct {
	host    string
	t       testing.TB
	options []string // of the command line
	process *process
}

// All servers use the same ports on different addresses.
const (
	port    = loopback.Port
	busPort = port + 1 // Redis Cluster bus
)

// process is one run of it.
type process struct {
	cmd   *exec.Cmd
	stdin io.Closer
	log   *logcapture.Text
}

// Start runs a server with further options as on redis-server's command line ("--maxmemory",
// "1mb").
func Start(t testing.TB, options ...string) *Server {
	t.Helper()
	return startAt(t, loopback.Host(t), options...)
}

func startAt(t testing.TB, host string, options ...string) *Server {
	t.Helper()
	return run(t, host, append([]string{"--port", strconv.Itoa(port), "--save", "", "--appendonly", "no"}, options...))
}

// run runs a server with these options and the common ones.
func run(t testing.TB, host string, options []string) *Server {
	t.Helper()
	program.Find(t, "redis-server")
	s := &Server{t: t, host: host, options: append(options, "--bind", host, "--dir", t.TempDir())}
	s.launch()
	t.Cleanup(s.Kill)
	return s
}

// URL returns the server's URL, without TLS.
func (s *Server) URL() string { return "redis://" + s.Address() }

// Address returns the host and port.
func (s *Server) Address() string { return net.JoinHostPort(s.host, strconv.Itoa(port)) }

// Kill sends SIGKILL and waits for the server to exit.
func (s *Server) Kill() {
	if s.process != nil {
		s.process.end()
		s.process = nil
	}
}

// Restart starts an empty server at the same address after Kill.
func (s *Server) Restart() {
	s.t.Helper()
	s.launch()
}

// Pause freezes the server until Resume. Connections are still accepted.
func (s *Server) Pause() { s.signal(syscall.SIGSTOP) }

// Resume ends a Pause.
func (s *Server) Resume() { s.signal(syscall.SIGCONT) }

func (s *Server) signal(number syscall.Signal) {
	s.t.Helper()
	first := regexp.MustCompile(`pid=(\d+)`).FindStringSubmatch(s.process.log.String())
	pid, err := strconv.Atoi(first[1])
	if err != nil {
		s.t.Fatal(err)
	}
	if err := syscall.Kill(pid, number); err != nil {
		s.t.Fatalf("signal to redis-server: %v", err)
	}
}

func (s *Server) launch() {
	s.t.Helper()
	// The shell kills the server when stdin closes, on Kill or when the test process dies.
	const script = `redis-server "$@" & cat >/dev/null; kill -9 $!; wait`
	//nolint:gosec,noctx // ends with its input
	cmd := exec.Command("sh", append([]string{"-c", script, "sh"}, s.options...)...)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		s.t.Fatal(err)
	}
	started := &process{cmd: cmd, stdin: stdin, log: new(logcapture.Text)}
	cmd.Stdout, cmd.Stderr = started.log, started.log
	if err := cmd.Start(); err != nil {
		s.t.Fatalf("starting redis-server: %v", err)
	}
	s.process = started
	wait.Success(s.t, "redis-server to start", func() error {
		said := started.log.String()
		if !strings.Contains(said, "Ready to accept connections") && !strings.Contains(said, "Sentinel ID is") {
			return fmt.Errorf("it said: %s", said)
		}
		return nil
	})
}

func (p *process) end() {
	_ = p.stdin.Close()
	_ = p.cmd.Wait() // always fails after a kill
}
