package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/cmd/internal/doctor"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

func TestDoctorAsksServerAboutFullDisk(t *testing.T) {
	t.Parallel()
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "# TYPE hubbub_database_disk_full gauge\nhubbub_database_disk_full 1\n")
	}))
	defer admin.Close()
	var printed string
	(&doctor.Doctor{
		Settings: new(settings.Server), Folder: t.TempDir(),
		Configuration: func(context.Context) ([]error, []string) { return nil, nil },
		Require:       func(...string) error { return nil },
		Open:          func(context.Context) (*storage.DB, error) { return nil, io.EOF },
		Space:         func(string) (uint64, uint64, error) { return 1 << 40, 1 << 40, nil },
		Metrics:       func(ctx context.Context) string { return readMetrics(ctx, admin.Listener.Addr().String()) },
	}).Run(t.Context(), func(check doctor.Check) { printed += fmt.Sprint(check) })
	assert.Contains(t, printed, "Do not restart")
}
