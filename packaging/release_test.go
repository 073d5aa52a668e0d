// Package packaging tests the release scripts.
package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReleaseNotes(t *testing.T) {
	t.Parallel()
	changelog := filepath.Join(t.TempDir(), "CHANGELOG.md")
	require.NoError(
		t,
		os.WriteFile(changelog, []byte("# Changelog\n\n## Unreleased\n\n- Next.\n\n## v1.2.30\n\n- Later.\n\n"+
			"## v1.2.3, 2027-01-05\r\n\r\n### Added\r\n\r\n- See [the docs](docs/a.md#b) and [RFC](https://example.org/).\r\n\r\n## v1.0.0\n\n- First.\n"), 0o600),
	)
	for version, want := range map[string]string{
		"v1.2.3": "### Added\n\n- See the docs and [RFC](https://example.org/).\n",
		"v1.0.0": "- First.\n",
		"v2.0.0": "- Next.\n",
	} {
		notes, err := exec.Command("../scripts/release-notes", version, changelog, os.DevNull).Output()
		require.NoError(t, err)
		assert.Equal(t, want, string(notes), version)
	}
	require.NoError(t, os.WriteFile(changelog, []byte("## Unreleased\n\n## v1.0.0\n\n- First.\n"), 0o600))
	require.Error(t, exec.Command("../scripts/release-notes", "v2.0.0", changelog).Run())
}

func TestReleaseNotesEndWithTheUpgradeSteps(t *testing.T) {
	t.Parallel()
	changelog, upgrading := filepath.Join(t.TempDir(), "CHANGELOG.md"), filepath.Join(t.TempDir(), "upgrading.md")
	const news = "## Unreleased\n\n- Third.\n\n## v1.1.0\n\n- Second.\n\n## v1.0.0\n\n- First.\n"
	const steps = "## Upgrade steps\n\n### To Unreleased\n\n- C.\n\n### To v1.1.0\n\n- B.\n\n### To v1.0.0\n\n- A.\n"
	require.NoError(t, os.WriteFile(changelog, []byte(news), 0o600))
	require.NoError(t, os.WriteFile(upgrading, []byte(steps), 0o600))
	for version, want := range map[string]string{
		"v1.0.0": "- First.\n\n### Upgrade steps\n\n- A.\n",
		"v1.1.0": "- Second.\n\n### Upgrade steps\n\n- B.\n",
		"v2.0.0": "- Third.\n\n### Upgrade steps\n\n- C.\n",
	} {
		notes, err := exec.Command("../scripts/release-notes", version, changelog, upgrading).Output()
		require.NoError(t, err)
		assert.Equal(t, want, string(notes), version)
	}
}

func TestReleaseNeedsAVersion(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"", "ca273d1", "1.2.3", "v1.2", "v01.2.3", "v1.2.3 x"} {
		output, err := exec.Command("../scripts/release", version).CombinedOutput()
		require.Error(t, err, version)
		assert.Contains(t, string(output), "Name the version", version)
	}
}

func TestReleaseNeedsTheVersionOfTheSources(t *testing.T) {
	t.Parallel()
	output, err := exec.Command("../scripts/release", "v0.0.1").CombinedOutput()
	require.Error(t, err)
	assert.Contains(t, string(output), "version.txt does not name v0.0.1")
}
