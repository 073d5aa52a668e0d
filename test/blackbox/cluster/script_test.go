package cluster

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

// scripts/cluster lets developers try out node failures.
func TestDevClusterSurvivesStoppedNode(t *testing.T) {
	t.Parallel()
	program.Find(t, "redis-server")
	host := loopback.Host(t)
	script := exec.CommandContext(t.Context(), "../../../scripts/cluster", "--media-ip="+host, "--lanes=1")
	script.Env = append(os.Environ(), "HUBBUB="+serverBinary, "HUBBUB_CLUSTER_HOST="+host)
	script.Cancel = func() error { return script.Process.Signal(syscall.SIGTERM) }
	script.WaitDelay = wait.Timeout
	out, err := script.StdoutPipe()
	require.NoError(t, err)
	script.Stderr = script.Stdout
	require.NoError(t, script.Start())
	lines := bufio.NewScanner(out)
	printed := func(pattern string) []string {
		t.Helper()
		for wanted := regexp.MustCompile(pattern); lines.Scan(); {
			if match := wanted.FindStringSubmatch(lines.Text()); match != nil {
				return match
			}
		}
		t.Fatalf("the script exited without a line like %q", pattern)
		return nil
	}
	var pids [2]int
	for i, name := range []string{"node2", "node3"} {
		pids[i], err = strconv.Atoi(printed(name + `, PID (\d+)`)[1])
		require.NoError(t, err)
	}
	// The script continues after the first one and reports the second one too.
	for i, name := range []string{"node2", "node3"} {
		require.NoError(t, syscall.Kill(pids[i], syscall.SIGKILL))
		printed("^" + name + " has ended")
	}
	wait.Until(t, "the remaining node is ready", func() bool {
		response, err := http.Get(fmt.Sprintf("http://%s:8101/readyz", host))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	require.NoError(t, script.Process.Signal(syscall.SIGTERM))
	var rest strings.Builder
	for lines.Scan() {
		rest.WriteString(lines.Text())
	}
	if err := script.Wait(); err != nil && !strings.Contains(err.Error(), "terminated") {
		t.Errorf("the script ended with %v: %s", err, &rest)
	}
}
