package blackbox

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

// TestPionExampleReceivesAudio runs the example in docs/integrate/native-clients.md unmodified.
func TestPionExampleReceivesAudio(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/integrate/native-clients.md")
	require.NoError(t, err)
	example := regexp.MustCompile("(?s)\n## pion\n.*?\n```go\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, example)
	source := filepath.Join(t.TempDir(), "main.go")
	program := strings.TrimSuffix(source, ".go")
	require.NoError(t, os.WriteFile(source, example[1], 0o600))
	failed, err := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-o", program, source).CombinedOutput()
	require.NoError(t, err, string(failed))

	room := testclient.Unique("pion")
	ada := sharedServer(t).Guest(t, "Ada").InWith(room, client.EngineConfig{}, client.MediaConfig{})
	t.Cleanup(ada.Voice.Talk(t))
	url, _ := strings.CutSuffix(sharedServer(t).WebSocket(), "/v1/signal")
	pion := exec.CommandContext(t.Context(), program, url, room)
	output, err := pion.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, pion.Start())
	t.Cleanup(func() { _ = pion.Wait() }) // it ends with the test
	line, err := bufio.NewReader(output).ReadString('\n')
	require.NoError(t, err)
	require.Contains(t, line, fmt.Sprintf("bytes of Opus from [%d]", ada.Joined.Participant.CSRC))
}
