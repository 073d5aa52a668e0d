package program

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCommandOutputIsLimited(t *testing.T) {
	t.Parallel()
	output := &limitedBuffer{limit: 8}
	cmd := exec.CommandContext(t.Context(), "echo", "你好世界")
	cmd.Stdout = output
	require.NoError(t, cmd.Run())
	require.Equal(t, "你好", string(output.text()))
}
