package backup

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
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/tier"
)

// TestBackupMovesBetweenSetups restores a standalone server's backup into a cluster, and the cluster's scheduled backup
// into a standalone server.
func TestBackupMovesBetweenSetups(t *testing.T) {
	t.Parallel()
	tier.All(t)
	store := "s3+http://key:secret@" + s3.Start(t) + "/files/"
	backups, folder, data := store+"backups?region=us-east-1", t.TempDir(), "--data="+t.TempDir()
	shared := []string{"--database=" + database.NewPostgres(t).URL(), "--files=" + store + "uploads?region=us-east-1"}
	serve := func(args ...string) *cli.Server {
		s := cli.LaunchServer(t, nil, append(args, "--public-url=https://localhost", "--media-ip=127.0.0.1")...)
		s.URL = "http://" + s.Await(&s.Stderr, `"serving".*?"listen":"([^"]+)"`)
		s.Header = http.Header{"Origin": {"https://localhost"}}
		s.Await(&s.Stdout, `(ready):`)
		return s
	}
	s := serve(data)
	_, invitation, _ := strings.Cut(s.Invitation(), "#token=")
	boss := s.Owner(t, s.OwnersLink())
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
	require.Contains(t, cli.Run(t, nil, "backup", folder, data).Printed(t), "Uploaded files: 2,", "with the thumbnail")
	s.Signal(syscall.SIGKILL)

	// use checks the restored data, and adds a message.
	use := func(s *cli.Server, messages int) {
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
	cli.Run(t, nil, restore...).Printed(t)
	assert.Contains(t, cli.Run(t, nil, restore...).Stderr, "the database is not empty")
	shared = append(shared, "--cluster-listen=127.0.0.1:0",
		"--cluster-key="+base64.StdEncoding.EncodeToString([]byte(cli.Secret)))
	s = serve(shared...)
	use(s, 2)
	s.Signal(syscall.SIGTERM)
	s = serve(append(shared, "--backups="+backups)...)
	s.Await(&s.Stderr, `("backup verified")`)
	assert.NotContains(t, s.Logged(), "key:secret")
	s.Signal(syscall.SIGKILL)
	listed := strings.TrimSpace(cli.Run(t, nil, "restore", "--list", backups).Printed(t))
	cli.Run(t, nil, "restore", "--verify", listed, "--backups="+backups).Printed(t)

	data = "--data=" + t.TempDir()
	assert.Contains(t, cli.Run(t, nil, "restore", backups, data).Printed(t), "restored-secrets.env")
	use(serve(data), 3)
}
