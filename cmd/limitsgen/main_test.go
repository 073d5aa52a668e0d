package main

import (
	"io/fs"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPageIsUpToDate(t *testing.T) {
	t.Parallel()
	repository := os.DirFS("../..")
	want, err := render(pageTemplate, repository)
	require.NoError(t, err)
	got, err := fs.ReadFile(repository, pagePath)
	require.NoError(t, err)
	require.Equal(t, want, string(got), "%s is stale: edit cmd/limitsgen/limits.md.tmpl, and run `make generate`",
		pagePath)
}
