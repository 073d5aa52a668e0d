package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRenderActions(t *testing.T) {
	t.Parallel()
	for action, want := range map[string]string{
		`{{count "a" "plain"}}`:            "20,000",
		`{{bytes "a" "shifted"}}`:          "2 MiB",
		`{{duration "a" "interval"}}`:      "2 s",
		`{{millis "web/c.ts" "age"}}`:      "30 minutes",
		`{{rate "a" "burst" "truncated"}}`: "300, then 3/s",
		`{{paced "a" "burst" "interval"}}`: "300, then one per 2 s",
	} {
		got, err := render(action, exampleRepository())
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

func TestRenderFailsOnMissingConstant(t *testing.T) {
	t.Parallel()
	for _, action := range []string{
		`{{count "a" "renamed"}}`,
		`{{rate "a" "renamed" "plain"}}`,
		`{{rate "a" "plain" "renamed"}}`,
	} {
		_, err := render("# Limits\n"+action, exampleRepository())
		require.ErrorContains(t, err, "limits.md.tmpl:2:")
		require.ErrorContains(t, err, "a has no constant renamed")
	}
}
