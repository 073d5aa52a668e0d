package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	external "hubbub/test/helpers/program"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// user is in a room of a real server, and has a desktop on which the built program runs.
type user struct {
	*testclient.Person

	t       *testing.T
	home    string
	env     []string // all of it, so that nothing reaches the developer's own desktop
	command []string
	url     string
	// connections counts those opened, less the requests that timed out on a busy machine.
	connections atomic.Int32
}

func newUser(t *testing.T, goos string) *user {
	t.Helper()
	u := &user{t: t, home: t.TempDir()}
	u.env = []string{"HOME=" + u.home, "PATH=" + os.Getenv("PATH")}
	u.command = []string{filepath.Join(u.home, "hubbub-ptt.exe")}
	build := exec.Command("go", "build", "-buildvcs=false", "-o", u.command[0], ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos)
	output, err := build.CombinedOutput()
	require.NoError(t, err, "%s", output)

	server, mux := inprocess.Start(t, nil), http.NewServeMux()
	server.Node.Route(mux)
	front := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if mux.ServeHTTP(w, r); r.Context().Err() != nil {
			u.connections.Add(-1)
		}
	}))
	front.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			u.connections.Add(1)
		}
	}
	front.Start()
	t.Cleanup(front.Close)
	u.url, u.Person = front.URL, server.Connect(t, client.ConnectParams{Name: "Ada", Remote: true})
	u.MustJoin(client.JoinParams{Room: "tea", Muted: true})
	u.MustUpdate(client.Change{Attributes: &map[string]string{"inputMode": "open"}})
	return u
}

// newLink replaces the user's pairing link.
func (u *user) newLink() string {
	token, err := u.MakeRemoteToken(u.t.Context())
	require.NoError(u.t, err)
	return u.url + "/#ptt=" + token
}

// received returns the actions that the user's client has got. It obeys none, so their repetitions are left out.
func (u *user) received() (actions []string) {
	type event struct {
		Action string
		On     *bool
	}
	for _, e := range testclient.Received[event](u.Person, "remote_control") {
		if e.On == nil {
			actions = append(actions, e.Action)
		}
	}
	return actions
}

// expect runs do, and waits until the client gets the action.
func (u *user) expect(action string, do func()) {
	u.t.Helper()
	before := len(u.received())
	do()
	wait.Until(u.t, action, func() bool { return slices.Contains(u.received()[before:], action) })
}

func (u *user) exec(name string, args ...string) *exec.Cmd {
	command := exec.Command(name, args...)
	command.Env, command.Dir = u.env, u.home
	return command
}

// startDaemon returns the first line that a program prints, and a function that stops it before the test ends.
func (u *user) startDaemon(name string, args ...string) (line string, stop func()) {
	u.t.Helper()
	daemon := u.exec(external.Find(u.t, name), args...)
	output, err := daemon.StdoutPipe()
	require.NoError(u.t, err)
	require.NoError(u.t, daemon.Start())
	stop = func() {
		_ = daemon.Process.Signal(syscall.SIGTERM)
		_ = daemon.Wait()
	}
	u.t.Cleanup(stop)
	line, err = bufio.NewReader(output).ReadString('\n')
	require.NoError(u.t, err, name)
	return strings.TrimSpace(line), stop
}

func (u *user) startX() (display string, stop func()) {
	// Left to choose a number, Xvfb may replace the socket file of the developer's own display.
	display = fmt.Sprint(":", 1000+os.Getpid())
	_, stop = u.startDaemon("Xvfb", display, "-displayfd", "1", "-nolisten", "tcp", "-noreset")
	u.env = append(u.env, "DISPLAY="+display)
	return display, stop
}

// xdotool returns a function that runs its commands.
func (u *user) xdotool(commands string) func() {
	return func() {
		output, err := u.exec(external.Find(u.t, "xdotool"), strings.Fields(commands)...).CombinedOutput()
		require.NoError(u.t, err, "%s: %s", commands, output)
	}
}

// window is a running hubbub-ptt.
type window struct {
	*exec.Cmd

	t      *testing.T
	input  io.WriteCloser
	output logcapture.Text
	seen   int // the length of the output that was awaited
	ended  chan struct{}
}

func (u *user) start() *window {
	w := &window{Cmd: u.exec(u.command[0], u.command[1:]...), t: u.t, ended: make(chan struct{})}
	w.Stdout, w.Stderr = &w.output, &w.output
	var err error
	w.input, err = w.StdinPipe()
	require.NoError(u.t, err)
	require.NoError(u.t, w.Start())
	go func() {
		_ = w.Wait()
		close(w.ended)
	}()
	u.t.Cleanup(func() {
		w.kill()
		if u.t.Failed() {
			u.t.Log(strings.ReplaceAll(w.output.String(), "\r", ""))
		}
	})
	return w
}

func (w *window) kill() {
	_ = w.Process.Kill()
	<-w.ended
}

func (w *window) await(text string) {
	w.t.Helper()
	wait.Until(w.t, text, func() bool { return strings.Contains(w.output.String()[w.seen:], text) })
	w.seen += strings.Index(w.output.String()[w.seen:], text) + len(text)
}

func (w *window) enter(line string) {
	_, err := io.WriteString(w.input, line+"\n")
	require.NoError(w.t, err)
}

// choose answers a prompt by holding keys until their name is shown.
func (w *window) choose(prompt, name string, down, up func()) {
	w.t.Helper()
	w.await(prompt)
	down()
	w.await("  " + name)
	up()
}

func (w *window) exitCode() int {
	w.t.Helper()
	wait.Receive(w.t, "the exit", w.ended)
	return w.ProcessState.ExitCode()
}
