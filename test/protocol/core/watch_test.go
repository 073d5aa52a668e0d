package core

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestInvalidWatchListsAreNamed(t *testing.T) {
	ada := inprocess.Start(t, scenario.TokensAndGuests).Guest(t, "Ada").In("tea")
	const camera = `{"participant":"p","source":"camera"}`
	for videos, want := range map[string]string{
		`{}`:                                     "videos is not an array",
		`[null]`:                                 "videos[0] is not an object",
		`[{"source":"camera"}]`:                  "videos[0].participant is missing",
		`[{"participant":"","source":"camera"}]`: "videos[0].participant must be",
		`[{"participant":"p","source":"microphone"}]`:             "videos[0].source is",
		`[{"participant":"p","source":"camera","maxHeight":-1}]`:  "videos[0].maxHeight must be",
		`[{"participant":"p","source":"camera","maxHeight":1.5}]`: "videos[0].maxHeight is not an integer",
		"[" + camera + "," + camera + "]":                         "videos[1] repeats videos[0]",
		"[" + strings.Repeat(camera+",", 100) + camera + "]":      "101 entries (limit 100)",
	} {
		err := ada.Call(t.Context(), "watch", object{"videos": json.RawMessage(videos)}, nil)
		require.ErrorContains(t, err, want)
	}
	for want, muted := range map[string][]string{"mutedScreens[1] must be": {"p", ""}, "101 entries": make([]string, 101)} {
		assert.ErrorContains(t, ada.Call(t.Context(), "watch", object{"mutedScreens": muted}, nil), want)
	}
}

func TestWatchIsRateLimited(t *testing.T) {
	ada := inprocess.Start(t, scenario.TokensAndGuests).Guest(t, "Ada").In("tea")
	var err error
	calls := 0
	for ; err == nil && calls < 1000; calls++ {
		err = ada.Watch(t.Context(), []client.WatchedVideo{{Participant: fmt.Sprint(calls), Source: "camera"}})
	}
	testclient.WantError(t, err, 429)
	assert.Greater(t, calls, 30)
}
