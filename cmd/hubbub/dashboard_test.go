package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

var (
	typeLine = regexp.MustCompile(`(?m)^# TYPE (\S+) (\S+)$`)
	selector = regexp.MustCompile(`\b((?:hubbub|process|go)_\w+)(?:\{([^}]*)\})?`)
	equality = regexp.MustCompile(`(\w+)="([^"$]+)"`)
)

// TestAlertsAndDashboardUseExportedMetrics checks the queries against the metrics of a public server and a
// cluster node.
func TestAlertsAndDashboardUseExportedMetrics(t *testing.T) {
	t.Parallel()
	served := scrapeAllMetrics(t)
	known := make(map[string]bool)
	for _, found := range typeLine.FindAllStringSubmatch(served, -1) {
		known[found[1]] = true
		if found[2] == "histogram" || found[2] == "summary" {
			for _, part := range []string{"_sum", "_count", "_bucket"} {
				known[found[1]+part] = true
			}
		}
	}
	for _, path := range []string{"../../deploy/alerts.yml", "../../deploy/grafana-dashboard.json"} {
		var file any
		require.NoError(t, yaml.Unmarshal([]byte(logcapture.File(t, path)), &file), path) // JSON is YAML
		queries := queriesIn(file)
		require.Greater(t, len(queries), 10, path)
		for _, query := range queries {
			for _, found := range selector.FindAllStringSubmatch(query, -1) {
				assert.True(t, known[found[1]], "%s: missing %s", path, found[1])
				for _, label := range equality.FindAllStringSubmatch(found[2], -1) {
					if label[1] != "job" { // which Prometheus adds
						assert.Regexp(t, `(?m)^`+found[1]+`\{.*`+label[0], served, path)
					}
				}
			}
		}
	}
}

// queriesIn returns the values of all expr fields.
func queriesIn(file any) (queries []string) {
	switch v := file.(type) {
	case map[string]any:
		for name, value := range v {
			if query, is := value.(string); is && name == "expr" {
				queries = append(queries, strings.ReplaceAll(query, "\n", " "))
			}
			queries = append(queries, queriesIn(value)...)
		}
	case []any:
		for _, value := range v {
			queries = append(queries, queriesIn(value)...)
		}
	}
	return queries
}

// scrapeAllMetrics returns the metrics of a public server and of a cluster node, which together cover all features.
func scrapeAllMetrics(t *testing.T) string {
	t.Helper()
	public := openInternet(t).serve(t, domain, "--backups="+t.TempDir())
	public.Invitation() // there is a certificate
	nodes := cli.StartNodes(t, 2, append(newHook(t).arguments()[1:], "--data=memory")...)
	t.Cleanup(func() { assert.NoError(t, nodes.Stop()) })
	testclient.Endpoint{URL: nodes[0].URL}.Guest(t, "Ana").ErrorCode("nonsense", nil)

	_, served := cli.Get(t, public.Admin+"/metrics")
	wait.Until(t, "the nodes have a link", func() bool {
		_, ofNode := cli.Get(t, nodes[0].Admin+"/metrics")
		if !strings.Contains(ofNode, "hubbub_link_rtt_seconds{") {
			return false
		}
		served += ofNode
		return true
	})
	return served
}
