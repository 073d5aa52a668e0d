package compatibility

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// lastUncheckedNotes begins the notes that were written before each line needed a kind and a scene.
const lastUncheckedNotes = "### To v0.2.0"

// TestUpgradeNotesNameKindAndScene checks the lines under "Programs" against corrections, each of which excuses a probe
// that has passed on an earlier release.
func TestUpgradeNotesNameKindAndScene(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/upgrade-notes.md")
	require.NoError(t, err)
	_, programs, _ := strings.Cut(string(page), "\n## Programs\n")
	notes, _, found := strings.Cut(programs, lastUncheckedNotes)
	require.True(t, found)

	form := regexp.MustCompile(`(?s)^\*\*(Leak|Lost data|False report|Bypass):\*\* .*<!-- scene: (.+?) -->`)
	var noted []string
	for _, line := range strings.Split(notes, "\n- ")[1:] {
		match := form.FindStringSubmatch(line)
		require.NotNil(t, match, "expected **Kind:** text <!-- scene: NAME --> but got: %s", line)
		noted = append(noted, match[1]+": "+match[2])
	}
	var corrected []string
	for _, c := range corrections() {
		if !strings.HasPrefix(c.last, "v0.0.") {
			corrected = append(corrected, c.reason)
		}
	}
	assert.ElementsMatch(t, corrected, noted)
}
