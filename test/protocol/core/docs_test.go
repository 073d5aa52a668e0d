package core

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
)

// documentedFrame matches a frame in the docs: after an arrow, with indented continuation lines.
var documentedFrame = regexp.MustCompile(`(?m)^(→|←) (\{".*(?:\n +\S.*)*)`)

// TestPagesShowFramesThatTheServerKnows sends the requests of the protocol's pages. They need not
// succeed, since they refer to objects that do not exist, but they must be well-formed.
func TestPagesShowFramesThatTheServerKnows(t *testing.T) {
	s := inprocess.Start(t, nil)
	pages, err := filepath.Glob("../../../docs/protocol/*.md")
	require.NoError(t, err)
	sent := 0
	for _, page := range pages {
		ada := s.Guest(t, "Ada")
		for _, found := range documentedFrame.FindAllStringSubmatch(logcapture.File(t, page), -1) {
			text := strings.ReplaceAll(found[2], "\n", "")
			if found[1] == "←" { // "…" stands for omitted fields
				text = strings.NewReplacer(",…", "", "[…]", "[]", "{…}", "{}").Replace(text)
			}
			var message struct {
				Method string
				Params json.RawMessage
			}
			require.NoError(t, json.Unmarshal([]byte(text), &message), "%s: %s", page, text)
			if found[1] == "←" {
				continue
			}
			sent++
			switch code := ada.ErrorCode(message.Method, message.Params); code {
			case 400, -32601, -32602:
				t.Errorf("%s: the server responds with %d to %s", page, code, text)
			}
		}
	}
	require.Greater(t, sent, 15)
}
