package main

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/logcapture"
)

func TestBackupsInTemporaryFolderAreDoubtful(t *testing.T) {
	t.Parallel()
	for folder, want := range map[string]bool{"/var/tmp/hb": true, "/tmp": true, "/tmpdisk/hb": false} {
		var log logcapture.Text
		cfg := &settings.Server{Data: "/srv/hubbub", Backups: settings.Backups{Folder: folder}}
		warnAboutDeletion(cfg, slog.New(slog.NewTextHandler(&log, nil)))
		assert.Equal(t, want, strings.Contains(log.String(), "temporary folder"), folder)
	}
}
