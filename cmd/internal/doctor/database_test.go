package doctor

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestServerThatCannotWriteIsReported(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	for metrics, findings := range map[string]int{
		"":                         0,
		"\nhubbub_database_up 1\n": 0,
		"\nhubbub_database_up 0\n": 1,
		"\nhubbub_database_up 0\nhubbub_database_disk_full 1\n": 0, // reported with the disk
	} {
		d, r := Doctor{db: db, Metrics: func(context.Context) string { return metrics }}, new(result)
		d.checkWritable(t.Context(), r)
		assert.Len(t, r.Findings, findings, metrics)
	}
}
