package main

import (
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

func TestVersionNamesTheCommitBetweenReleases(t *testing.T) {
	t.Parallel()
	const checkout = "$Format:%cs-%h$"
	built := func(modified string) *debug.BuildInfo {
		return &debug.BuildInfo{Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: "0123456789abcdef"},
			{Key: "vcs.time", Value: "2027-01-05T10:00:00Z"},
			{Key: "vcs.modified", Value: modified},
		}}
	}
	assert.Equal(t, "v1.2.3", versionOf("v1.2.3", checkout, built("false")))
	assert.Equal(t, "v1.2.3", versionOf("v1.2.3", "2027-01-05-01234567", nil))
	assert.Equal(t, "v1.3.0-dev", versionOf("v1.3.0-dev", checkout, nil))
	assert.Equal(t, "v1.3.0-dev+2027-01-05-01234567", versionOf("v1.3.0-dev", "2027-01-05-01234567", nil))
	assert.Equal(t, "v1.3.0-dev+2027-01-05-01234567", versionOf("v1.3.0-dev", checkout, built("false")))
	assert.Equal(t, "v1.3.0-dev+2027-01-05-01234567.dirty", versionOf("v1.3.0-dev", checkout, built("true")))
}

func TestVersionAgreesWithTheChangelog(t *testing.T) {
	t.Parallel()
	current := strings.TrimSpace(release)
	assert.Regexp(t, "^hubbub "+regexp.QuoteMeta(current)+"[ +]", cli.Run(t, nil, "version").Printed(t))

	changelog, err := os.ReadFile("../../CHANGELOG.md")
	require.NoError(t, err)
	var sections []string // newest first
	for _, heading := range regexp.MustCompile(`(?m)^## (Unreleased|v[^,\s]+)`).FindAllSubmatch(changelog, -1) {
		sections = append(sections, string(heading[1]))
	}
	if next, isBetween := strings.CutSuffix(current, "-dev"); isBetween {
		assert.NotContains(t, sections, next, "version.txt must name the next release")
	} else {
		assert.Equal(t, sections[0], current, "after a release, version.txt must name the next one, with -dev")
	}

	// A release is listed once its commit exists. The list makes test/compatibility demand its record.
	listed, err := os.ReadFile("../../packaging/releases.txt")
	require.NoError(t, err)
	for _, section := range sections {
		if section != "Unreleased" && section != current {
			assert.Contains(t, string(listed), section+" ", "add the release to packaging/releases.txt")
		}
	}
}
