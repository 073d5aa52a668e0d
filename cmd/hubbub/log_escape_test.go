package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogEscapesControlsAndTruncatesValues(t *testing.T) {
	t.Parallel()
	const name = "小红\u009b2J\u202e\u007f\U000e0041\n"
	long := strings.Repeat("汉", maxLogValue)
	var out bytes.Buffer
	newJSONLogger(&out, slog.LevelInfo).Info("refused", "name", name, "reason", long, "err", errors.New(long),
		"stack", long)

	require.Contains(t, out.String(), `"小红\u009b2J\u202e\u007f\udb40\udc41\n"`)
	var line struct{ Name, Reason, Err, Stack string }
	require.NoError(t, json.Unmarshal(out.Bytes(), &line))
	require.Equal(t, name, line.Name)
	require.Equal(t, strings.Repeat("汉", maxLogValue/3)+"…", line.Reason)
	require.Equal(t, line.Reason, line.Err)
	require.Equal(t, long, line.Stack)
}
