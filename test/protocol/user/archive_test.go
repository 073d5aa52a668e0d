package user

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/blob"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
)

const exportWithFiles = "/v1/account/export?files=true"

// flakyBlobStore is a blob store that can be unavailable or lose a file.
type flakyBlobStore struct {
	blob.Store

	unavailable atomic.Bool
	lost        atomic.Value // ID of the lost file
}

func (s *flakyBlobStore) Get(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	if s.unavailable.Load() {
		return nil, blob.ErrUnavailable
	}
	if id, _ := s.lost.Load().(string); id != "" && strings.HasPrefix(key, id) {
		return nil, blob.ErrNotFound
	}
	return s.Store.Get(ctx, key, offset)
}

// send uploads a file and posts it.
func (b *browser) send(conversation, name string, content []byte) client.File {
	b.t.Helper()
	id, err := b.Upload(b.t.Context(), name, bytes.NewReader(content))
	require.NoError(b.t, err)
	posted, err := b.connect(client.ConnectParams{}).Post(b.t.Context(),
		client.PostParams{Conversation: conversation, Files: []string{id}})
	require.NoError(b.t, err)
	return posted.Files[0]
}

// exportArchive returns the entries of the account's export ZIP, or an error if the download is incomplete.
func (b *browser) exportArchive() (map[string][]byte, error) {
	b.t.Helper()
	resp, err := b.Request(b.t.Context(), http.MethodGet, exportWithFiles, http.NoBody, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	require.Equal(b.t, "application/zip", resp.Header.Get("Content-Type"))
	require.Contains(b.t, resp.Header.Get("Content-Disposition"), ".zip")
	all, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	archive, err := zip.NewReader(bytes.NewReader(all), int64(len(all)))
	require.NoError(b.t, err)
	found := make(map[string][]byte)
	for _, f := range archive.File {
		require.NotContains(b.t, found, f.Name)
		if strings.HasPrefix(f.Name, "files/") {
			require.Equal(b.t, zip.Store, f.Method, f.Name)
		}
		content, err := f.Open()
		require.NoError(b.t, err)
		found[f.Name], err = io.ReadAll(content)
		require.NoError(b.t, err, f.Name)
	}
	return found, nil
}

func TestExportIncludesFiles(t *testing.T) {
	t.Parallel()
	files := new(flakyBlobStore)
	s := serve(t, func(cfg *server.Config) { files.Store, cfg.Files = cfg.Files, files })
	ada := s.browser()
	ada.signUp("ada", s.owner)
	owner := ada.connect(client.ConnectParams{})
	bea, user := s.member(owner, "bea")
	conversation := owner.MustOpenConversation(client.OpenParams{User: user}).ID
	photo := picture(t, 300, 200, 255)
	sent := ada.send(conversation, "北京 holiday.png", photo)
	second := ada.send(conversation, "北京 holiday.png", photo)
	hostile := ada.send(conversation, "../../etc/cron.d/x", []byte("* * * * *"))
	bea.send(conversation, "hers.txt", []byte("of somebody else"))

	taken, err := ada.exportArchive()
	require.NoError(t, err)
	var data struct {
		Account client.Account
		Posts   []client.Post
		Files   []client.File
	}
	require.NoError(t, json.Unmarshal(taken["data.json"], &data), "%s", taken["data.json"])
	require.Equal(t, "ada", data.Account.Login)
	require.ElementsMatch(t, []client.File{sent, second, hostile}, data.Files)
	require.Len(t, data.Posts, 3)
	require.Equal(t, []client.File{sent}, data.Posts[0].Files)
	delete(taken, "data.json")
	require.Equal(t, map[string][]byte{
		"files/" + sent.ID + "-北京 holiday.png":   photo,
		"files/" + second.ID + "-北京 holiday.png": photo,
		"files/" + hostile.ID + "-x":             []byte("* * * * *"),
	}, taken)

	files.lost.Store(second.ID)
	taken, err = ada.exportArchive()
	require.NoError(t, err)
	require.Contains(t, taken, "files/"+sent.ID+"-北京 holiday.png")
	require.NotContains(t, taken, "files/"+second.ID+"-北京 holiday.png")
	require.JSONEq(t, `[{"id":"`+second.ID+`","name":"北京 holiday.png"}]`, string(taken["missing.json"]))

	files.unavailable.Store(true)
	_, err = ada.exportArchive()
	require.Error(t, err, "the client must see that the ZIP is incomplete")
	require.Zero(t, client.Code(err), err)
}

func TestStalledExportTimesOut(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		ada := s.browser()
		ada.signUp("ada", s.owner)
		c := ada.connect(client.ConnectParams{}).MustOpenConversation(client.OpenParams{User: "nobody"})
		ada.send(c.ID, "film.bin", make([]byte, 1<<20))
		unread, err := ada.Request(t.Context(), http.MethodGet, exportWithFiles, http.NoBody, nil)
		require.NoError(t, err)
		defer func() { _ = unread.Body.Close() }()
		again := func() error { return ada.Do(t.Context(), http.MethodGet, "/v1/account/export", "", nil, nil) }
		require.Equal(t, http.StatusTooManyRequests, client.Code(again()), "one export at a time")
		time.Sleep(5 * time.Minute)
		require.NotEqual(t, http.StatusTooManyRequests, client.Code(again()))
		_, err = io.Copy(io.Discard, unread.Body)
		require.Error(t, err, "the client must see that the ZIP is incomplete")
	})
}
