package blackbox

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

const mediaWorkers = 2

// server is a running hubbub process.
type server struct {
	*process.Process
	process.Addresses
	testclient.Endpoint
}

// launch starts a server on ephemeral ports and waits until it is ready.
func launch(args ...string) (s *server, err error) {
	path, err := built()
	if err != nil {
		return nil, err
	}
	s = new(server)
	s.Process, err = process.Start(process.Config{Command: append([]string{
		path, "serve", "--data=memory",
		"--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0", "--media-ip=127.0.0.1",
		"--lanes", strconv.Itoa(mediaWorkers),
	}, args...)})
	if err != nil {
		return nil, err
	}
	if s.Addresses, err = s.Serving(wait.Timeout); err == nil {
		s.URL, err = s.Ready(wait.Timeout)
	}
	if err != nil {
		return nil, errors.Join(err, s.Kill())
	}
	return s, nil
}

// start launches a server that belongs to one test.
func start(t *testing.T, args ...string) *server {
	t.Helper()
	s, err := launch(args...)
	require.NoError(t, err)
	process.NoteSources(t)
	t.Cleanup(func() { assert.NoError(t, s.Stop()) })
	return s
}

// fillRoom joins this many clients, with as many slots, to a new room. The first is its host.
func fillRoom(t *testing.T, number int) (everyone []*testclient.Person) {
	t.Helper()
	room := testclient.Unique("room")
	for i := range number {
		everyone = append(everyone, sharedServer(t).Guest(t, fmt.Sprint("P", i+1)).WithSlots(room, number))
	}
	return everyone
}

// two returns two clients in a room that exchange audio.
func two(t *testing.T) (a, b *testclient.Person) {
	t.Helper()
	both := fillRoom(t, 2)
	wantMutualAudio(both[0], both[1])
	return both[0], both[1]
}

// wantMutualAudio checks that two clients receive each other's audio, with no gaps in their slots so far.
func wantMutualAudio(a, b *testclient.Person) {
	a.T.Helper()
	a.WantHears(b)
	b.WantHears(a)
	a.WantContinuous()
	b.WantContinuous()
}

// get sends a request to the admin address.
func (s *server) get(t *testing.T, path string) string {
	t.Helper()
	resp, err := http.Get(s.Admin + path)
	require.NoError(t, err)
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, resp.StatusCode, "GET %s: %s", path, body)
	return string(body)
}

const goroutineProfile = "/debug/pprof/goroutine?debug=1"

// goroutines returns the server's goroutine count.
func (s *server) goroutines(t *testing.T) (n int) {
	t.Helper()
	_, err := fmt.Sscanf(s.get(t, goroutineProfile), "goroutine profile: total %d", &n)
	require.NoError(t, err)
	return n
}

// wantMetric waits until a metric has a value, with any labels.
func (s *server) wantMetric(t *testing.T, name, value string) {
	t.Helper()
	samples := regexp.MustCompile(`(?m)^` + name + `(?:\{.*\})? (.*)$`)
	wait.Until(t, name+" is "+value, func() bool {
		found := samples.FindAllStringSubmatch(s.get(t, "/metrics"), -1)
		return len(found) > 0 && !slices.ContainsFunc(found, func(sample []string) bool { return sample[1] != value })
	})
}
