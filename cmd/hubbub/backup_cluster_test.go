package main

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/jpeg"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/wait"
)

// TestBackupMovesBetweenSetups restores a standalone server's backup into a cluster, and the cluster's scheduled backup
// into a standalone server.
func TestBackupMovesBetweenSetups(t *testing.T) {
	t.Parallel()
	wait.Slow(t)
	store := "s3+http://key:secret@" + s3.Start(t) + "/files/"
	backups, folder, data := store+"backups?region=us-east-1", t.TempDir(), "--data="+t.TempDir()
	shared := []string{"--database=" + database.NewPostgres(t).URL(), "--files=" + store + "uploads?region=us-east-1"}
	serve := func(args ...string) *runningServer {
		s := launchServer(t, nil, append(args, "--public-url=https://localhost", "--media-ip=127.0.0.1")...)
		s.URL = "http://" + s.await(&s.stderr, `"serving".*?"listen":"([^"]+)"`)
		s.Header = http.Header{"Origin": {"https://localhost"}}
		s.await(&s.stdout, `(ready):`)
		return s
	}
	s := serve(data)
	_, invitation, _ := strings.Cut(s.invitation(), "#token=")
	boss := s.Owner(t, s.ownersLink())
	session, err := s.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
	require.NoError(t, err)
	room := boss.MustMakeRoom("tea", client.RoomSettings{})
	var photo bytes.Buffer
	require.NoError(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 2000, 1500)), nil))
	file, err := s.HTTPClient(session.Token).Upload(t.Context(), "photo.jpg", bytes.NewReader(photo.Bytes()))
	require.NoError(t, err)
	_, err = boss.Post(t.Context(),
		client.PostParams{Conversation: room.Conversation, Text: "oolong", Files: []string{file}})
	require.NoError(t, err)
	content := downloaded(t, s.HTTPClient(session.Token), file)
	require.Contains(t, runHere(t, nil, "backup", folder, data).printed(t), "Uploaded files: 2,", "with the thumbnail")
	s.signal(syscall.SIGKILL)

	// use checks the restored data, and adds a message.
	use := func(s *runningServer, messages int) {
		s.Connect(t, client.ConnectParams{Token: invitation, Name: "Gus"})
		boss := s.Connect(t, client.ConnectParams{Token: session.Token, Conversations: true})
		assert.Equal(t, content, downloaded(t, s.HTTPClient(session.Token), file))
		assert.Equal(t, messages, boss.MustPost(room.Conversation, "more oolong").Seq)
		fresh := boss.MustMakeRoom(fmt.Sprint("new", messages), client.RoomSettings{})
		assert.Greater(t, len(fresh.Conversation), len("9999"), "IDs issued after the backup are skipped")
		found, _, err := boss.Search(t.Context(), client.SearchParams{Text: "oolong"})
		require.NoError(t, err)
		assert.Len(t, found, messages)
	}
	shared = append(shared, "--data="+t.TempDir())
	restore := append([]string{"restore", folder}, shared...)
	runHere(t, nil, restore...).printed(t)
	assert.Contains(t, runHere(t, nil, restore...).stderr, "the database is not empty")
	shared = append(shared, "--cluster-listen=127.0.0.1:0",
		"--cluster-key="+base64.StdEncoding.EncodeToString([]byte(aSecret)))
	s = serve(shared...)
	use(s, 2)
	s.signal(syscall.SIGTERM)
	s = serve(append(shared, "--backups="+backups)...)
	s.await(&s.stderr, `("backup verified")`)
	assert.NotContains(t, s.logged(), "key:secret")
	s.signal(syscall.SIGKILL)
	listed := strings.TrimSpace(runHere(t, nil, "restore", "--list", backups).printed(t))
	runHere(t, nil, "restore", "--verify", listed, "--backups="+backups).printed(t)

	data = "--data=" + t.TempDir()
	assert.Contains(t, runHere(t, nil, "restore", backups, data).printed(t), "restored-secrets.env")
	use(serve(data), 3)
}
