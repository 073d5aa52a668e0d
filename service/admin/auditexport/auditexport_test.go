package auditexport

import (
	"context"
	"encoding/csv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/test/helpers/database"
)

func TestCellsAreNeverFormulas(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{
		"=1+1": "'=1+1", "+4930": "'+4930", "-x": "'-x", "@SUM(A1)": "'@SUM(A1)", " =1": "' =1", "＝1": "'＝1",
		"\t=1": "'\t=1", "a;=1": "a;'=1", "a-b": "a-b", "小明": "小明", "2027-01-31 10:00:00": "2027-01-31 10:00:00",
	} {
		assert.Equal(t, want, asText(cell))
	}
}

func TestCSVHasEveryPage(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		first, events := time.Date(2027, 1, 31, 0, 0, 0, 0, time.UTC), make([]auditdb.Event, 1500)
		for i := range events {
			events[i] = auditdb.Event{
				At: first.Add(time.Duration(i) * time.Minute), Class: auditdb.Admin, Action: "room.created",
				Room: "=茶室", Details: map[string]any{"title": "茶, <b>"},
			}
		}
		require.NoError(t, auditdb.Add(t.Context(), db, events...))
		filter, format, err := Request{Since: "2027-01-31T08:01:00 08:00", Until: "2027-01-31"}.Parse()
		require.NoError(t, err)
		var out strings.Builder
		list := func(ctx context.Context, q auditdb.Query) ([]auditdb.Entry, error) { return auditdb.List(ctx, db, q) }
		require.NoError(t, Write(t.Context(), &out, list, filter, format))
		text, marked := strings.CutPrefix(out.String(), "\uFEFF")
		assert.True(t, marked)
		rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
		require.NoError(t, err)
		require.Len(t, rows, 24*60)
		assert.Equal(t, []string{
			"1440", "2027-01-31 23:59:00", "room.created", "", "", "", "", "", "'=茶室", `{"title":"茶, <b>"}`,
		}, rows[1])
	})
}

func TestAmbiguousRequestsAreRefused(t *testing.T) {
	t.Parallel()
	for _, r := range []Request{
		{Since: "2027"}, {Since: "1798112877"}, {Until: "01/02/2027"}, {Format: "xls"},
		{Since: "2027-02-01", Until: "2027-01-31"},
	} {
		_, _, err := r.Parse()
		assert.Error(t, err, "%+v", r)
	}
}
