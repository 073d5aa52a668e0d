package main

import (
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// programOf returns the path of a Prometheus binary, and skips the test if it is missing:
//
//	PATH=$PATH:/where/it/is go test ./cmd/hubbub -run Prometheus -v
func programOf(t *testing.T, program string) string {
	t.Helper()
	tier.All(t)
	path, err := exec.LookPath(program)
	if err != nil {
		t.Skip("missing ", program)
	}
	return path
}

func TestAlertRulesPassByPrometheus(t *testing.T) {
	t.Parallel()
	output, err := exec.Command(programOf(t, "promtool"), "test", "rules", "../../deploy/alerts-test.yml").
		CombinedOutput()
	require.NoError(t, err, string(output))
}

// TestEveryPanelHasDataByPrometheus loads a public server and a two-node cluster, then runs each dashboard panel's
// query in Prometheus.
func TestEveryPanelHasDataByPrometheus(t *testing.T) {
	t.Parallel()
	program := programOf(t, "prometheus")
	public := openInternet(t).serve(t, domain, "--allow-guests")
	nodes := cli.StartNodes(t, 2, append(newHook(t).arguments()[1:], "--data=memory")...)
	t.Cleanup(func() { assert.NoError(t, nodes.Stop()) })
	var targets []string
	for _, admin := range []string{nodes[0].Admin, nodes[1].Admin, public.Admin} {
		targets = append(targets, strings.TrimPrefix(admin, "http://"))
	}
	settings := filepath.Join(t.TempDir(), "prometheus.yml")
	config, err := json.Marshal(map[string]any{ // JSON is YAML
		"global": map[string]string{"scrape_interval": "1s"},
		"scrape_configs": []any{
			map[string]any{"job_name": "hubbub", "static_configs": []any{map[string]any{"targets": targets}}},
		},
	})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(settings, config, 0o600))
	at := cli.ClosedAddress(t)
	monitor := exec.Command(program, "--config.file="+settings, "--storage.tsdb.path="+t.TempDir(),
		"--web.listen-address="+at)
	monitor.Stderr = t.Output()
	require.NoError(t, monitor.Start())
	t.Cleanup(func() { _, _ = monitor.Process.Kill(), monitor.Wait() })

	cli.Launch(t, cli.Command(t, nil, "loadtest", "--url="+nodes[0].URL, "--url="+nodes[1].URL, "--participants=6",
		"--speakers=2", "--duration=5m"))
	_, _ = cli.Get(t, nodes[0].URL+"/v1/nowhere") // error responses over HTTP and WebSocket
	testclient.Endpoint{URL: nodes[0].URL}.Guest(t, "Ana").ErrorCode("nonsense", nil)

	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(logcapture.File(t, "../../deploy/grafana-dashboard.json")), &dashboard))
	// Queries filtered by > 0 return data only on failures.
	fill := strings.NewReplacer("$job", "hubbub", "$instance", ".*", "$__rate_interval", "10s", " > 0", "")
	var empty []string
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			empty = append(empty, fill.Replace(target.Expr))
		}
	}
	require.Greater(t, len(empty), 20)
	for deadline := time.Now().Add(wait.Timeout); len(empty) > 0 && time.Now().Before(deadline); time.Sleep(time.Second) {
		empty = slices.DeleteFunc(empty, func(query string) bool { return hasData(t, at, query) })
	}
	require.Empty(t, empty, "panels without data")
}

// hasData reports whether a query returns a value.
func hasData(t *testing.T, at, query string) bool {
	t.Helper()
	response, err := http.Get("http://" + at + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return false // it starts
	}
	defer response.Body.Close() //nolint:errcheck // read as far as it matters
	type series struct{ Value [2]any }
	var answer struct {
		Error string
		Data  struct{ Result []series }
	}
	if response.StatusCode == http.StatusServiceUnavailable {
		return false
	}
	require.NoError(t, json.NewDecoder(response.Body).Decode(&answer), query)
	require.Empty(t, answer.Error, query)
	return slices.ContainsFunc(answer.Data.Result, func(s series) bool { return s.Value[1] != "NaN" })
}
