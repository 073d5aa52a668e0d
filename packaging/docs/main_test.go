package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/prose"
)

func TestShippedDocsHaveNoBrokenLinksOrTests(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, copyDocs(os.DirFS("../.."), folder))
	for _, name := range []string{"SECURITY.md", "api/spec/openapi.json", "examples/dice/main.go", "deploy/hubbub.service"} {
		assert.FileExists(t, filepath.Join(folder, name))
	}
	for _, name := range prose.Files(t, `^docs/.*\.(md|png|webp|jpg|svg)$`) { // with all folders and images
		assert.FileExists(t, filepath.Join(folder, name))
	}
	code, link := regexp.MustCompile("(?s)```.*?```|`[^`\n]*`"), regexp.MustCompile(`\]\(([^)\s#:]+)[#)]`)
	require.NoError(t, filepath.WalkDir(folder, func(file string, entry fs.DirEntry, err error) error {
		require.NoError(t, err)
		assert.NotRegexp(t, `[-_.]test\.|^\.|^node_modules$`, entry.Name())
		if strings.HasSuffix(file, ".md") {
			for _, found := range link.FindAllStringSubmatch(code.ReplaceAllString(logcapture.File(t, file), ""), -1) {
				_, err := os.Stat(filepath.Join(filepath.Dir(file), found[1]))
				assert.NoError(t, err, "link in %s", file)
			}
		}
		return nil
	}))
}

func TestOnlyLinksToMissingFilesBecomeText(t *testing.T) {
	const kept = "[a](b.md#c) [d](#e) [f](https://example.org/) `g[0](h)`\n```\ni[0](j)\n```\n"
	got := unlinkMissing("docs/a.md", kept+"[Go\nclient](../client) [`x.go`](../x.go#L1)",
		map[string]bool{"docs/b.md": true})
	assert.Equal(t, kept+"Go\nclient (`client` in the source tree) `x.go` (in the source tree)", got)
}
