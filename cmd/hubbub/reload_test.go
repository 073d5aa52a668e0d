package main

import (
	"bufio"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/wait"
)

// sendSIGHUP sends SIGHUP and waits until the reload result has been logged n times.
func sendSIGHUP(s *cli.Server, want string, n int) {
	s.Helper()
	require.NoError(s, s.Cmd.Process.Signal(syscall.SIGHUP))
	wait.Until(s.T, "the log says "+want, func() bool { return strings.Count(s.Logged(), want) == n })
}

func TestSettingsReload(t *testing.T) {
	t.Parallel()
	file, keys := filepath.Join(t.TempDir(), "hubbub.yaml"), filepath.Join(t.TempDir(), "keys")
	write := func(path, content string) { require.NoError(t, os.WriteFile(path, []byte(content), 0o600)) }
	write(keys, "old:"+cli.Secret)
	write(file, "origin: https://one.example\nallow-guests: true\nfile-size: 1MiB\n")
	s := cli.StartServer(t, nil, "--config="+file, "--api-key-file="+keys)

	// which sets the allowed origins, the valid keys and the file size limit.
	which := func() (pages, good []string, fileSize string) {
		for _, origin := range []string{"https://one.example", "https://two.example"} {
			if admits(s, origin) {
				pages = append(pages, origin)
			}
		}
		for _, id := range []string{"old", "new"} {
			if (client.HTTP{URL: s.URL, Key: id + ":" + cli.Secret}).Call(
				t.Context(),
				"rooms",
				struct{}{},
				nil,
			) == nil {
				good = append(good, id)
			}
		}
		_, home := cli.Get(t, s.URL+"/v1/home")
		_, rest, _ := strings.Cut(home, `"most":`)
		fileSize, _, _ = strings.Cut(rest, ",")
		return pages, good, strings.TrimRight(fileSize, "}")
	}
	before := func() {
		t.Helper()
		pages, good, fileSize := which()
		assert.Equal(t, []string{"https://one.example"}, pages)
		assert.Equal(t, []string{"old"}, good)
		assert.Equal(t, "1048576", fileSize)
	}
	before()

	write(keys, "new:"+cli.Secret)
	write(file, "origin: https://two.example\nfile-size: 2MiB\nroom-quality: loud\n")
	sendSIGHUP(s, "keeping the previous settings", 1)
	assert.Contains(t, s.Logged(), "--room-quality")
	assert.Contains(t, s.Logged(), file)
	before()

	write(
		file,
		"origin: https://two.example\nframe-origin: https://two.example\nallow-guests: true\nfile-size: 2MiB\nroom-quality: 64\nlog-level: debug\n",
	)
	sendSIGHUP(s, "settings reloaded", 1)
	pages, good, fileSize := which()
	assert.Equal(t, []string{"https://two.example"}, pages)
	assert.Equal(t, []string{"new"}, good)
	assert.Equal(t, "2097152", fileSize)
	assert.Contains(t, s.Logged(), `"settings":["room-quality"]`)
	assert.Contains(t, s.Logged(), `"changed":["api-key","file-size","frame-origin","log-level","origin"]`)
	response, _ := cli.Ask(t, http.MethodHead, s.URL, nil, "")
	assert.Contains(t, response.Header.Get("Content-Security-Policy"), "frame-ancestors 'self' https://two.example")

	write(
		file,
		"origin: https://two.example\nframe-origin: https://two.example\nallow-guests: true\nfile-size: 2MiB\nlanes: 3\nlog-level: warn\n",
	)
	sendSIGHUP(s, "require a restart", 2)
	assert.Zero(t, s.Signal(syscall.SIGTERM))
	assert.Equal(t, 1, strings.Count(s.Logged(), "settings reloaded"), "not a warning")
}

func TestSIPTraceAtReload(t *testing.T) {
	t.Parallel()
	phone, err := sipphone.New(netip.MustParseAddr("127.0.0.1"), "+15550101234")
	require.NoError(t, err)
	defer phone.Close()
	file := filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(file, []byte("sip-trace: false\n"), 0o600))
	s := cli.StartServer(t, nil, "--config="+file, "--sip-listen=127.0.0.1:0", "--sip-allow=127.0.0.1")
	_, address, _ := strings.Cut(s.Logged(), `"sip":"`)
	address, _, _ = strings.Cut(address, `"`)
	phone.Aim(netip.MustParseAddrPort(address))

	for i, on := range []string{"false", "true", "false"} {
		require.NoError(t, os.WriteFile(file, []byte("sip-trace: "+on+"\n"), 0o600))
		sendSIGHUP(s, "settings reloaded", i+1)
		_, err := phone.Request(wait.Context(t), "OPTIONS", "")
		require.NoError(t, err)
	}
	assert.Zero(t, s.Signal(syscall.SIGTERM))
	assert.Contains(t, s.Logged(), "CSeq: 2 OPTIONS")
	for _, text := range []string{"CSeq: 1 ", "CSeq: 3 ", "5550101234", "require a restart"} {
		assert.NotContains(t, s.Logged(), text)
	}
}

// A terminal that is closed sends the same signal.
func TestExitsWhenTerminalCloses(t *testing.T) {
	t.Parallel()
	cmd := cli.Command(t, nil, cli.Serving("--data=memory")...)
	tty, err := pty.Start(cmd)
	require.NoError(t, err)
	lines := bufio.NewScanner(tty)
	for _, text := range []string{"Make it yours", "settings reloaded"} {
		for !strings.Contains(lines.Text(), text) {
			require.True(t, lines.Scan(), "%s: %v", text, lines.Err())
		}
		require.NoError(t, cmd.Process.Signal(syscall.SIGHUP))
	}
	require.NoError(t, tty.Close())
	require.NoError(t, cmd.Wait())
}

func TestReloadableSettingsAreDocumented(t *testing.T) {
	manual := logcapture.File(t, "../../docs/operate/configuration.md")
	_, section, found := strings.Cut(manual, "## Reload without a restart\n")
	require.True(t, found)
	section, _, _ = strings.Cut(section, "\n## ")
	for _, name := range settings.Reloadable() {
		assert.Contains(t, section, "`--"+name+"`")
	}
}
