package chat

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/internal/storage/blob"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

// fileServer is an in-process node with file storage.
type fileServer struct {
	*inprocess.Server

	t      *testing.T
	folder string // blob directory
}

// serveFiles starts a server that stops at test cleanup. change may be nil.
func serveFiles(t *testing.T, change func(*server.Config)) *fileServer {
	t.Helper()
	folder := t.TempDir()
	blobs, err := blob.OpenFolder(folder)
	require.NoError(t, err)
	return &fileServer{t: t, folder: folder, Server: inprocess.Start(t, func(cfg *server.Config) {
		cfg.Files, cfg.Keys, cfg.Guests = blobs,
			[]identity.APIKey{{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}}, true
		if change != nil {
			change(cfg)
		}
	})}
}

// sender starts a server and returns a user and a conversation to post files in.
func sender(t *testing.T) (ada *uploader, conversation string) {
	t.Helper()
	ada = serveFiles(t, nil).user("ada")
	conversation = ada.with("bea")
	return ada, conversation
}

// uploader is a connected user or guest.
type uploader struct {
	*testclient.Person

	web client.HTTP
}

// uploader connects from the given address.
func (s *fileServer) uploader(address string, params client.ConnectParams) *uploader {
	s.t.Helper()
	p := s.From(address).Connect(s.t, params)
	return &uploader{p, p.At.HTTPClient(p.Hello.Resume)}
}

// user connects with an access token.
func (s *fileServer) user(name string) *uploader {
	s.t.Helper()
	return s.uploader("192.0.2.1", client.ConnectParams{Token: testclient.Token(s.t, name, nil), Conversations: true})
}

// upload uploads a file and returns its ID.
func (p *uploader) upload(name, content string) (string, error) {
	p.T.Helper()
	return p.web.Upload(p.T.Context(), name, strings.NewReader(content))
}

// post sends a file and posts it.
func (p *uploader) post(conversation, name, content string) client.File {
	p.T.Helper()
	id, err := p.upload(name, content)
	require.NoError(p.T, err)
	posted, err := p.Client.Post(p.T.Context(), client.PostParams{Conversation: conversation, Files: []string{id}})
	require.NoError(p.T, err)
	require.Len(p.T, posted.Files, 1)
	return posted.Files[0]
}

func (p *uploader) with(user string) string {
	return p.MustOpenConversation(client.OpenParams{User: user}).ID
}

// request sends a request under /v1/files and returns the response.
func (p *uploader) request(
	method, path string, header map[string]string, body string,
) (status int, answer http.Header, content string) {
	p.T.Helper()
	request, err := http.NewRequestWithContext(p.T.Context(), method, p.web.URL+"/v1/files"+path,
		strings.NewReader(body))
	require.NoError(p.T, err)
	request.Header = p.web.Header.Clone()
	request.Header.Set("Authorization", "Bearer "+p.web.Token)
	for name, value := range header {
		request.Header.Set(name, value)
	}
	response, err := p.web.Client.Do(request)
	require.NoError(p.T, err)
	defer func() { _ = response.Body.Close() }()
	all, err := io.ReadAll(response.Body)
	require.NoError(p.T, err)
	return response.StatusCode, response.Header, string(all)
}
