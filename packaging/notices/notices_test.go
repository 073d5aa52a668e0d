package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
)

const (
	repository = "../.."
	mit        = "Permission is hereby granted, free of charge, to any person obtaining\r\na copy of this software"
	bsd        = "Redistributions in binary form must reproduce the above copyright notice"
	gpl        = "Everyone is permitted to copy and distribute verbatim copies\n of this license document"
)

func licensesByName(components []component) map[string]string {
	all := make(map[string]string)
	for _, c := range components {
		all[c.name] = strings.Join(c.licenses, " ")
	}
	return all
}

func TestEveryGoDependencyHasARecognizedLicense(t *testing.T) {
	logcapture.File(t, repository+"/go.mod") // invalidates the cached result when dependencies change
	t.Setenv("GOOS", "linux")
	t.Setenv("CGO_ENABLED", "0")
	components, err := goComponents(t.Context(), repository, "./cmd/hubbub")
	require.NoError(t, err)
	assert.Subset(t, licensesByName(components), map[string]string{
		stdlib: "BSD-3-Clause", "github.com/pion/webrtc/v4": "MIT", "github.com/hashicorp/memberlist": mpl,
		"github.com/gorilla/websocket": "BSD-2-Clause",
		"github.com/coreos/go-oidc/v3": "Apache-2.0",
		"Public Suffix List":           mpl,
		"Silero VAD":                   "MIT",
	})
	notices := render(components)
	for _, want := range []string{
		`Go standard library and runtime go\S+\nLicense: BSD-3-Clause\n.*\n\n--- LICENSE ---\n\nCopyright`,
		`Source: https://pkg.go.dev/github.com/hashicorp/memberlist@v\S+\nThis component is used unmodified`,
		`--- NOTICE ---\n\nPrometheus instrumentation library`,
		`TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION`,
	} {
		assert.True(t, regexp.MustCompile(want).MatchString(notices), "the notices lack %s", want)
	}
}

func TestPushToTalkHasItsOwnDependencies(t *testing.T) {
	logcapture.File(t, repository+"/go.mod")
	t.Setenv("GOOS", "linux")
	linked := func(command string) map[string]string {
		components, err := goComponents(t.Context(), repository, command)
		require.NoError(t, err)
		return licensesByName(components)
	}
	server, ptt := linked("./cmd/hubbub"), linked("./cmd/hubbub-ptt")
	for _, desktop := range []string{"github.com/jezek/xgb", "github.com/godbus/dbus/v5"} {
		assert.Contains(t, ptt, desktop)
		assert.NotContains(t, server, desktop)
	}
	assert.NotContains(t, ptt, "github.com/pion/webrtc/v4")
}

func TestEveryWebDependencyHasARecognizedLicense(t *testing.T) {
	components, err := webComponents(filepath.Join(repository, webLicenses))
	if errors.Is(err, fs.ErrNotExist) {
		t.Skip("the web app is not built; make test builds it")
	}
	require.NoError(t, err)
	assert.Subset(t, licensesByName(components), map[string]string{
		"svelte":                       "MIT",
		"@fontsource-variable/figtree": "OFL-1.1",
		"@fontsource-variable/bricolage-grotesque": "OFL-1.1",
		"emojibase-data": "MIT", "Unicode CLDR": "Unicode-3.0",
	})
	assert.Contains(t, render(components), "pffft", "the noise suppressor's worklet embeds it")
}

func TestModuleLicenses(t *testing.T) {
	for _, c := range []struct {
		name     string
		files    map[string]string
		licenses []string
		texts    []string
		err      string
	}{
		{name: "no file", files: map[string]string{"README.md": mit}, err: "no recognized license file"},
		{name: "only a notice", files: map[string]string{"NOTICE": mit}, err: "no recognized license file"},
		{name: "only a nested license", files: map[string]string{"a/LICENSE": mit}, err: "no recognized license file"},
		{name: "proprietary", files: map[string]string{"LICENSE": "All rights reserved."}, err: "LICENSE has no recognized license"},
		{name: "copyleft", files: map[string]string{"COPYING": gpl}, err: "restrictive"},
		{name: "added restriction", files: map[string]string{"LICENSE": `"Commons Clause" License Condition ` + mit}, err: "restrictive"},
		{name: "linked package with unknown license", files: map[string]string{"LICENSE": mit, "a/LICENSE": "Ask us."}, err: "a/LICENSE has no"},
		{name: "dual", files: map[string]string{"LICENSE-MIT": mit, "LICENSE.BSD": bsd}, licenses: []string{"BSD-2-Clause", "MIT"}, texts: []string{"LICENSE-MIT", "LICENSE.BSD"}},
		{
			name: "nested",
			files: map[string]string{
				"License.md": mit, "NOTICE": "", "LICENSES/CC0-1.0.txt": "", "a/LICENSE": bsd,
				"a/b/license_test.go": gpl, "unlinked/LICENSE": gpl,
			},
			licenses: []string{"BSD-2-Clause", "MIT"},
			texts:    []string{"License.md", "NOTICE", "LICENSES/CC0-1.0.txt", "a/LICENSE"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := fstest.MapFS{"a/b/b.go": {}}
			for name, content := range c.files {
				files[name] = &fstest.MapFile{Data: []byte(content)}
			}
			var got component
			err := got.collect(files, []string{"a/b"})
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			var titles []string
			for _, text := range got.texts {
				titles = append(titles, text.title)
			}
			assert.Equal(t, c.licenses, got.licenses)
			assert.Equal(t, c.texts, titles)
		})
	}
}

func writeFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file.json")
	require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
	return file
}

func TestWebDependencyWithoutLicenseTextIsRefused(t *testing.T) {
	_, err := webComponents(writeFile(t, `[{"name": "bare", "version": "1.0.0", "identifier": "MIT"}]`))
	assert.ErrorContains(t, err, "bare: LICENSE has no recognized license")
}

func TestSBOMGetsLicensesAndStandardLibrary(t *testing.T) {
	const bom = `{"specVersion": "1.6", "metadata": {"component": {"bom-ref": "main"}},
		"components": [{"bom-ref": "a", "name": "a.example/a", "version": "v1.0.0"}],
		"dependencies": [{"ref": "main", "dependsOn": ["a"]}]}`
	linked := []component{
		{name: stdlib, version: "go1.26.1", licenses: []string{"BSD-3-Clause"}},
		{name: "a.example/a", version: "v1.0.0", licenses: []string{"MIT"}},
	}
	file := writeFile(t, bom)
	require.NoError(t, completeSBOM(file, linked))
	assert.JSONEq(t, `{"specVersion": "1.6",
		"metadata": {"component": {"bom-ref": "main", "licenses": [{"license": {"id": "Apache-2.0"}}]}},
		"components": [
			{"bom-ref": "a", "name": "a.example/a", "version": "v1.0.0", "licenses": [{"license": {"id": "MIT"}}]},
			{"bom-ref": "pkg:golang/stdlib@1.26.1", "purl": "pkg:golang/stdlib@1.26.1", "type": "library", "scope": "required",
			 "name": "stdlib", "version": "go1.26.1", "licenses": [{"license": {"id": "BSD-3-Clause"}}]}],
		"dependencies": [{"ref": "main", "dependsOn": ["a", "pkg:golang/stdlib@1.26.1"]}, {"ref": "pkg:golang/stdlib@1.26.1"}]}`,
		logcapture.File(t, file))
	assert.ErrorContains(t, completeSBOM(writeFile(t, bom), linked[:1]), "a.example/a v1.0.0 is not in the notices")
}
