package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

const viewOfThree = `{
  "node": "n2",
  "members": [
    {"name": "n3", "boot": "B3", "addr": "10.0.0.3:7946", "state": "leaving"},
    {"name": "n1", "boot": "B1", "addr": "10.0.0.1:7946", "state": "alive"},
    {"name": "n2", "boot": "B2", "addr": "10.0.0.2:7946", "state": "alive"}
  ],
  "links": [{"node": "n1", "rttMs": 0.42, "loss": 0.012, "streams": 3, "since": "SINCE"}],
  "rooms": {
    "tea": {"owner": "n1", "epoch": 4, "participants": 7},
    "coffee": {"owner": "n1", "epoch": 1, "participants": 2},
    "water": {"owner": "n9", "epoch": 2, "participants": 0}
  }
}`

// stubAdmin responds to /debug/cluster with body.
func stubAdmin(t *testing.T, status int, body string) (url string) {
	t.Helper()
	body = strings.ReplaceAll(body, "SINCE", time.Now().Add(-90*time.Minute).Format(time.RFC3339Nano))
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/debug/cluster" {
			http.NotFound(w, r)
			return
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// cells splits a table into its lines and those into cells, which are two spaces or more apart.
func cells(printed string) (lines [][]string) {
	for line := range strings.Lines(printed) {
		var row []string
		for cell := range strings.SplitSeq(strings.TrimRight(line, "\n"), "  ") {
			if cell = strings.TrimSpace(cell); cell != "" {
				row = append(row, cell)
			}
		}
		lines = append(lines, row)
	}
	return lines
}

func TestInspecting(t *testing.T) {
	admin := stubAdmin(t, http.StatusOK, viewOfThree)
	for _, c := range []struct {
		args []string
		want [][]string
	}{
		{[]string{"nodes"}, [][]string{
			{"NODE", "STATE", "ADDRESS", "ROOMS OWNED", "PARTICIPANTS", "LINK RTT", "LOSS", "STREAMS", "LINK AGE"},
			{"n1", "alive", "10.0.0.1:7946", "2", "9", "0.4 ms", "1.2 %", "3", "1h"},
			{"n2 (queried)", "alive", "10.0.0.2:7946", "0", "0", "-", "-", "-", "-"},
			{"n3", "leaving", "10.0.0.3:7946", "0", "0", "-", "-", "-", "-"},
		}},
		{[]string{"rooms"}, [][]string{
			{"ROOM", "OWNER", "EPOCH", "PARTICIPANTS"},
			{"coffee", "n1", "1", "2"},
			{"tea", "n1", "4", "7"},
			{"water", "n9", "2", "0"},
		}},
		{[]string{"where", "tea"}, [][]string{
			{"ROOM", "OWNER", "ADDRESS", "EPOCH", "PARTICIPANTS"},
			{"tea", "n1", "10.0.0.1:7946", "4", "7"},
		}},
		{[]string{"where", "water"}, [][]string{
			{"ROOM", "OWNER", "ADDRESS", "EPOCH", "PARTICIPANTS"},
			{"water", "n9", "-", "2", "0"},
		}},
	} {
		// With and without the scheme, by the flag and by the environment.
		for _, way := range []cli.Result{
			runHere(t, []string{"HUBBUB_ADMIN="}, append(c.args, "--admin", admin)...),
			runHere(t, []string{"HUBBUB_ADMIN=" + strings.TrimPrefix(admin, "http://")}, c.args...),
		} {
			hours := regexp.MustCompile(`\d+m\d+s`).ReplaceAllString(way.Printed(t), "") // time passes meanwhile
			assert.Equal(t, c.want, cells(hours))
		}
	}
}

func TestInspectingAsJSON(t *testing.T) {
	t.Parallel()
	admin := stubAdmin(t, http.StatusOK, viewOfThree)
	printed := func(args ...string) (v map[string]any) {
		text := runHere(t, nil, append(args, "--json", "--admin", admin)...).Printed(t)
		require.NoError(t, json.Unmarshal([]byte(text), &v), text)
		return v
	}
	nodes := printed("nodes")
	assert.Equal(t, "n2", nodes["node"])
	assert.Len(t, nodes["members"], 3)
	assert.InDelta(t, 0.42, nodes["links"].([]any)[0].(map[string]any)["rttMs"], 0)
	assert.Equal(t, map[string]any{"owner": "n1", "epoch": 4.0, "participants": 7.0}, printed("rooms")["tea"])
	want := map[string]any{"room": "tea", "addr": "10.0.0.1:7946", "owner": "n1", "epoch": 4.0, "participants": 7.0}
	assert.Equal(t, want, printed("where", "tea"))
}

func TestInspectErrors(t *testing.T) {
	t.Parallel()
	good, unreachable := stubAdmin(t, http.StatusOK, viewOfThree), cli.ClosedAddress(t)
	for name, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"unknown room":   {[]string{"where", "milk", "--admin", good}, exitFailed, `node n2 has no room "milk"`},
		"no room":        {[]string{"where", "--admin", good}, exitUsage, "<room>"},
		"no address":     {[]string{"nodes", "--admin", "ftp://x"}, exitUsage, "--admin"},
		"unreachable":    {[]string{"nodes", "--admin", "http://" + unreachable}, exitFailed, unreachable},
		"another server": {[]string{"rooms", "--admin", good + "/elsewhere"}, exitFailed, "404"},
		"an error":       {[]string{"rooms", "--admin", stubAdmin(t, http.StatusInternalServerError, "")}, exitFailed, "500"},
		"no JSON":        {[]string{"rooms", "--admin", stubAdmin(t, http.StatusOK, "<html>")}, exitFailed, "invalid admin response"},
		"foreign JSON":   {[]string{"rooms", "--admin", stubAdmin(t, http.StatusOK, "{}")}, exitFailed, "node name is missing"},
		"foreign types":  {[]string{"rooms", "--admin", stubAdmin(t, http.StatusOK, `{"node": 5}`)}, exitFailed, "invalid admin response"},
	} {
		t.Run(name, func(t *testing.T) { runHere(t, nil, c.args...).WantRefusal(t, c.code, c.says) })
	}
}
