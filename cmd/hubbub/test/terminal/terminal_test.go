package terminal

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/vt"
	"github.com/creack/pty"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/wait"
)

// terminal is a process running in a pseudo-terminal.
type terminal struct {
	*testing.T
	tty    *os.File
	screen *vt.SafeEmulator
	cmd    *exec.Cmd
	ended  chan struct{}

	mu    sync.Mutex
	bells int
	title string
}

// openTerminal runs the binary in a terminal of 90 columns and 24 rows. Its settings are in home.
func openTerminal(t *testing.T, home string, args ...string) *terminal {
	t.Helper()
	term := &terminal{T: t, screen: vt.NewSafeEmulator(90, 24), ended: make(chan struct{})}
	term.screen.SetCallbacks(vt.Callbacks{
		Bell:  func() { term.mu.Lock(); defer term.mu.Unlock(); term.bells++ },
		Title: func(title string) { term.mu.Lock(); defer term.mu.Unlock(); term.title = title },
	})
	term.cmd = cli.Command(t, []string{"TERM=xterm-256color", "HOME=" + home, "XDG_CONFIG_HOME=" + home}, args...)
	var err error
	term.tty, err = pty.StartWithSize(term.cmd, &pty.Winsize{Cols: 90, Rows: 24})
	require.NoError(t, err)
	go func() { _, _ = io.Copy(term.tty, term.screen) }() // replies to terminal queries; ends with the test
	go func() {
		defer close(term.ended)
		_, _ = io.Copy(term.screen, term.tty) // ends with an error when the process exits
		_ = term.cmd.Wait()                   // the exit code is in ProcessState
	}()
	t.Cleanup(func() {
		<-term.ended
		_ = term.tty.Close()
		_ = term.screen.Close()
		if t.Failed() {
			t.Logf("the terminal showed:\n%s", term.text())
		}
	})
	return term
}

// text returns the screen's contents.
func (term *terminal) text() string { return ansi.Strip(term.screen.Render()) }

// types sends keystrokes; \r is Enter.
func (term *terminal) types(text string) {
	term.Helper()
	_, err := term.tty.WriteString(text)
	require.NoError(term, err)
}

// sees waits until all texts are on the screen.
func (term *terminal) sees(texts ...string) {
	term.Helper()
	wait.Until(term, fmt.Sprintf("%q on the screen", texts), func() bool {
		shown := term.text()
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(shown, text) })
	})
}

// seesNoMore waits until a text has left the screen.
func (term *terminal) seesNoMore(text string) {
	term.Helper()
	wait.Until(term, fmt.Sprintf("%q leaves the screen", text),
		func() bool { return !strings.Contains(term.text(), text) })
}

func (term *terminal) resize(columns, rows int) {
	term.Helper()
	term.screen.Resize(columns, rows)
	require.NoError(term, pty.Setsize(term.tty, &pty.Winsize{Cols: uint16(columns), Rows: uint16(rows)}))
}

// code waits until the process exits.
func (term *terminal) code() int {
	term.Helper()
	wait.Receive(term, "the process exits", term.ended)
	return term.cmd.ProcessState.ExitCode()
}
