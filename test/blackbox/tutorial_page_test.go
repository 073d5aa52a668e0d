package blackbox

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

// codeBlock matches a fenced block, and the instruction to save it if there is one.
var codeBlock = regexp.MustCompile("(?s)(?:Save this as\\s+`([^`]+)`:\n\n)?```(\\w+)\n(.*?)```\n")

type block struct{ file, language, text string }

// tutorial follows a page of the manual in an empty folder. Each method consumes the page's next code block.
type tutorial struct {
	t      *testing.T
	folder string
	env    []string
	blocks []block
}

// openTutorial reads a page. ports holds pairs of a port as printed and the one to use. The test fails if it leaves a
// block unused.
func openTutorial(t *testing.T, path string, ports ...string) *tutorial {
	t.Helper()
	for _, tool := range []string{"curl", "node"} {
		_, err := exec.LookPath(tool)
		require.NoError(t, err, "the tutorial needs it")
	}
	binary, err := built()
	require.NoError(t, err)
	process.NoteSources(t)
	binary, err = filepath.Abs(binary)
	require.NoError(t, err)
	programs := t.TempDir()
	require.NoError(t, os.Symlink(binary, filepath.Join(programs, "hubbub")))

	page, err := os.ReadFile(path)
	require.NoError(t, err)
	p := &tutorial{t: t, folder: t.TempDir(), env: []string{
		"PATH=" + programs + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "GORACE=atexit_sleep_ms=0",
	}}
	for _, found := range codeBlock.FindAllStringSubmatch(strings.NewReplacer(ports...).Replace(string(page)), -1) {
		p.blocks = append(p.blocks, block{file: found[1], language: found[2], text: found[3]})
	}
	t.Cleanup(func() {
		if !t.Failed() {
			require.Empty(t, p.blocks, "the test does not cover these blocks")
		}
	})
	return p
}

func (p *tutorial) next(language string) block {
	p.t.Helper()
	require.NotEmpty(p.t, p.blocks, "the page has no further block")
	b := p.blocks[0]
	p.blocks = p.blocks[1:]
	require.Equal(p.t, language, b.language, b.text)
	return b
}

// save writes a program under the name that the page gives it.
func (p *tutorial) save(language string) {
	p.t.Helper()
	b := p.next(language)
	require.NotEmpty(p.t, b.file, b.text)
	require.NoError(p.t, os.WriteFile(filepath.Join(p.folder, b.file), []byte(b.text), 0o600))
}

// terminal is a shell that runs one block.
type terminal struct {
	t     *testing.T
	log   string // the file with its stdout and stderr
	ended chan struct{}
	err   error // set before ended is closed
}

// start runs commands in the background until the test ends.
func (p *tutorial) start() *terminal {
	p.t.Helper()
	log, err := os.Create(filepath.Join(p.t.TempDir(), "log"))
	require.NoError(p.t, err)
	defer func() { _ = log.Close() }()
	shell := exec.CommandContext(p.t.Context(), "sh", "-ec", p.next("sh").text)
	shell.Dir, shell.Env, shell.Stdout, shell.Stderr = p.folder, p.env, log, log
	// The shell may fork the command, so signal its process group.
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	require.NoError(p.t, shell.Start())
	term := &terminal{t: p.t, log: log.Name(), ended: make(chan struct{})}
	go func() {
		term.err = shell.Wait()
		close(term.ended)
	}()
	p.t.Cleanup(func() {
		<-term.ended
		if p.t.Failed() {
			p.t.Logf("%s\nprinted:\n%s", shell.Args[2], term.output())
		}
	})
	return term
}

// run runs commands, which must succeed.
func (p *tutorial) run() *terminal {
	p.t.Helper()
	term := p.start()
	wait.Receive(p.t, "the end of the command", term.ended)
	require.NoError(p.t, term.err)
	return term
}

// wantOutput waits until a terminal has printed what the page shows.
func (p *tutorial) wantOutput(term *terminal) {
	p.t.Helper()
	term.await(strings.TrimSpace(p.next("text").text))
}

func (term *terminal) output() string {
	term.t.Helper()
	printed, err := os.ReadFile(term.log)
	require.NoError(term.t, err)
	return string(printed)
}

// await waits until the terminal has printed text, in which "…" stands for any part of a line.
func (term *terminal) await(text string) {
	term.t.Helper()
	pattern := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(text), "…", ".*"))
	wait.Until(term.t, text, func() bool { return wait.IsClosed(term.ended) || pattern.MatchString(term.output()) })
	require.Regexp(term.t, pattern, term.output())
}

// reservePort returns a TCP port on 127.0.0.1 for a program that must be given one before it starts. A socket that is
// bound but does not listen stops Linux from assigning the port again, and SO_REUSEADDR lets the program listen on it.
func reservePort(t *testing.T) string {
	t.Helper()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	require.NoError(t, err)
	syscall.CloseOnExec(socket)
	t.Cleanup(func() { _ = syscall.Close(socket) })
	require.NoError(t, syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
	require.NoError(t, syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	address, err := syscall.Getsockname(socket)
	require.NoError(t, err)
	bound, ok := address.(*syscall.SockaddrInet4)
	require.True(t, ok)
	return strconv.Itoa(bound.Port)
}
