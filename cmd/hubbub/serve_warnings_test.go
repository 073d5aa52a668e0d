package main

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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

func TestDomainBesideTheSamePublicURLIsDoubtful(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		given settings.Values
		want  bool
	}{
		"left from the installation": {settings.Values{"domain": "a.example", "public-url": "https://a.example/"}, true},
		"a node of a cluster":        {settings.Values{"domain": "n1.example", "public-url": "https://a.example"}, false},
		"behind port mapping": {
			settings.Values{"domain": "a.example", "public-url": "https://a.example", "listen": ":8443"}, false,
		},
	} {
		var log logcapture.Text
		cfg, invalid := test.given.Parse()
		require.Empty(t, invalid)
		warnAboutMistakes(cfg, slog.New(slog.NewTextHandler(&log, nil)))
		assert.Equal(t, test.want, strings.Contains(log.String(), "remove --domain"), name)
	}
}
