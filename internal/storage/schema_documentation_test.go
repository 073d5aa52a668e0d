package storage_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// TestSchemaPageNamesEveryTable compares the tables in README.md with those of a migrated database.
func TestSchemaPageNamesEveryTable(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		t.Helper()
		// The type leaves out the shadow tables of SQLite's full-text index.
		query := `SELECT group_concat(name, ' ') FROM pragma_table_list
			WHERE type IN ('table', 'virtual') AND name NOT LIKE 'sqlite%'`
		onlyInOtherDatabase := "schema_lock"
		if db.Postgres() {
			query = `SELECT string_agg(tablename, ' ') FROM pg_tables WHERE schemaname = current_schema()`
			onlyInOtherDatabase = "post_ids"
		}
		var tables string
		database.Scan(t, db, &tables, query)
		require.ElementsMatch(t, append(strings.Fields(tables), onlyInOtherDatabase), documentedTables(t),
			"list A is the database, list B README.md")
	})
}

// documentedTables returns the names in the second column of the page's section "Tables".
func documentedTables(t *testing.T) []string {
	t.Helper()
	_, section, _ := strings.Cut(logcapture.File(t, "README.md"), "\n## Tables\n")
	section, _, _ = strings.Cut(section, "\n## ")
	code := regexp.MustCompile("`(\\w+)`")
	var names []string
	for _, row := range regexp.MustCompile(`(?m)^\|[^|]*\|([^|]*)\|`).FindAllStringSubmatch(section, -1) {
		for _, name := range code.FindAllStringSubmatch(row[1], -1) {
			names = append(names, name[1])
		}
	}
	return names
}
