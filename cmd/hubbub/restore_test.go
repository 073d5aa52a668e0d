package main

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
)

func TestRemedyForAnotherDatabaseLeadsToTheRestoredData(t *testing.T) {
	t.Parallel()
	for restoredTo, want := range map[string]string{
		"postgres://db/new": "set `database` in it to the --database of this restore",
		"":                  "keep `database` in it only if your data has survived there",
	} {
		srv := &locate.Server{Settings: &settings.Server{Database: restoredTo}}
		assert.Contains(t, storeRemedy(srv, "database", "postgres://db/old"), want)
	}
}
