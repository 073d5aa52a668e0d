package compatibility

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// binary is the program that is probed.
type binary struct {
	path string
	// help is that of `hubbub serve`.
	help string
	// service is the URL of a server that stands in for every other service. It translates, and knows nothing else.
	service string
}

func newBinary(t *testing.T, path string) binary {
	t.Helper()
	for _, variable := range os.Environ() { // the developer's own settings; an empty variable counts as unset
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "HUBBUB_") {
			t.Setenv(name, "")
		}
	}
	routes := http.NewServeMux()
	routes.HandleFunc("/languages", func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteJSON(w, http.StatusOK, []object{{"code": "de"}})
	})
	routes.HandleFunc("/translate", func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteJSON(w, http.StatusOK,
			object{"translatedText": "hallo", "detectedLanguage": object{"language": "en"}})
	})
	service := httptest.NewServer(routes)
	t.Cleanup(service.Close)
	b := binary{path: path, service: service.URL}
	_, b.help = b.run(t, t.TempDir(), "", "serve", "--help")
	require.Contains(t, b.help, "--listen")
	return b
}

// hasFlag reports whether `hubbub serve` has a flag, given as --name=value.
func (b binary) hasFlag(flag string) bool {
	name, _, _ := strings.Cut(flag, "=")
	return strings.Contains(b.help, " "+name+"=")
}

// isolated returns the environment that keeps a command away from the developer's data.
func isolated(folder string) []string {
	return []string{
		"HOME=" + folder,
		"XDG_DATA_HOME=" + folder,
		"XDG_CONFIG_HOME=" + folder,
		"GORACE=atexit_sleep_ms=0",
	}
}

// run runs a command in a folder, and returns its exit code and standard output.
func (b binary) run(t *testing.T, folder, input string, args ...string) (code int, stdout string) {
	t.Helper()
	ctx := wait.Context(t)
	cmd := exec.CommandContext(ctx, b.path, args...)
	cmd.Dir, cmd.Env, cmd.Stdin = folder, append(os.Environ(), isolated(folder)...), strings.NewReader(input)
	out, err := cmd.Output()
	require.NoError(t, ctx.Err(), "hubbub %s", args)
	if exit, is := errors.AsType[*exec.ExitError](err); is {
		t.Logf("hubbub %s: %s", args, exit.Stderr)
		return exit.ExitCode(), string(out)
	}
	require.NoError(t, err)
	return 0, string(out)
}

// serving returns the arguments for a server on free ports.
func serving(more ...string) []string {
	return append([]string{"serve", "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0"}, more...)
}

// launch starts a server in a folder. It ends with the test.
func (b binary) launch(t *testing.T, folder string, flags ...string) *process.Process {
	t.Helper()
	p, err := process.Start(process.Config{
		Command: append([]string{b.path}, serving(flags...)...), Env: isolated(folder), Folder: folder,
	})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, errors.Join(p.Kill(), p.CheckLog())) })
	return p
}

// server is a new server that stores its data in the folder "data".
type server struct {
	testclient.Endpoint
	*process.Process

	folder string
}

// start starts a server for guests and tokens. Rate limits are off, because no result may depend on time. It leaves out
// the flags that the release lacks.
func (b binary) start(t *testing.T, flags ...string) server {
	t.Helper()
	s := server{folder: t.TempDir()}
	s.Process = b.launch(t, s.folder, append(
		slices.DeleteFunc(flags, func(flag string) bool { return !b.hasFlag(flag) }),
		"--data=data", "--allow-guests", "--api-key="+testclient.TestKey.Flag(), "--limits=off")...)
	var err error
	s.URL, err = s.Ready(wait.Timeout)
	require.NoError(t, err)
	return s
}

// ownerLink returns the secret of the link that creates the first owner.
func (s server) ownerLink(t *testing.T) string {
	t.Helper()
	link := regexp.MustCompile(`/join#(\w+)\s`)
	wait.Until(t, "the server prints the owner's link", func() bool { return link.MatchString(s.Printed()) })
	return link.FindStringSubmatch(s.Printed())[1]
}
