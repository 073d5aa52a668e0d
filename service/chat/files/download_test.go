package files

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
	"hubbub/test/helpers/testaccess"
)

// fakeMixer concatenates the tracks.
type fakeMixer struct{}

func (fakeMixer) Size(_ string, of *filedb.Recording) (size int64) {
	for _, s := range of.Speakers {
		size += s.Sound.Size
	}
	return size
}

func (fakeMixer) Mix(_ context.Context, to io.Writer, _ string, _ *filedb.Recording, tracks []io.Reader) error {
	_, err := io.Copy(to, io.MultiReader(tracks...))
	return err
}

// fakeTranscripts has one line for each file: its ID.
type fakeTranscripts struct{}

func (fakeTranscripts) Lines(_ context.Context, file string) ([]filedb.Line, error) {
	return []filedb.Line{{Text: file}}, nil
}

func (fakeTranscripts) WebVTT(_ *filedb.Recording, lines []filedb.Line) []byte {
	return fmt.Append(nil, "vtt ", lines[0].Text)
}

func (fakeTranscripts) PlainText(_ *filedb.Recording, lines []filedb.Line) []byte {
	return fmt.Append(nil, "text ", lines[0].Text)
}

// downloadable returns a Files whose tokens are user IDs. Only bob may read conversations.
func downloadable(t *testing.T) *Files {
	t.Helper()
	ctx, running := tasks.Group(t)
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	log := slog.New(slog.DiscardHandler)
	return New(Config{
		Store: filedb.New(ctx, filedb.Config{
			DB:     database.File(t),
			Blobs:  blobs,
			Limits: filedb.Limits{File: 1 << 20, Person: 1 << 20, Total: 1 << 20},
			Log:    log,
		}, running),
		Identify: func(_ context.Context, _ *http.Request, token string) (identity.Identity, error) {
			return identity.Identity{User: identity.User{ID: token}}, nil
		},
		MayRead: func(_ context.Context, c caller.Caller, _ int64) error {
			if c.User.ID != "bob" {
				return wire.Forbidden("not a member")
			}
			return nil
		},
		Mixer:       fakeMixer{},
		Transcripts: fakeTranscripts{},
		Network:     func(*http.Request) netip.Prefix { return netip.MustParsePrefix("192.0.2.1/32") },
		Source:      func(*http.Request) netip.Prefix { return netip.MustParsePrefix("192.0.2.1/32") },
		Log:         log,
	})
}

// storeHello stores a file of ada's with the content "hello", and attaches it to a message if posted is set.
func storeHello(t *testing.T, store *filedb.Store, file filedb.File, posted bool) {
	t.Helper()
	file.Name, file.Size = file.ID+".zip", 5
	upload := filedb.Upload{File: file, Owner: "ada", QuotaKey: "user ada", Length: file.Size}
	require.NoError(t, store.Begin(t.Context(), upload))
	content, err := store.Blobs.Create()
	require.NoError(t, err)
	defer blob.Discard(content)
	_, err = content.WriteString("hello")
	require.NoError(t, err)
	require.NoError(t, store.Complete(t.Context(), upload, content, nil))
	if posted {
		require.NoError(t, store.DB.Write(t.Context(), func(q storage.Querier) error {
			return filedb.Attach(t.Context(), q, []filedb.File{file}, 1, 1, true)
		}))
	}
}

func TestDownloads(t *testing.T) {
	t.Parallel()
	f := downloadable(t)
	speakers := []filedb.Speaker{{Sound: filedb.Part{Offset: 3, Size: 2}}, {Sound: filedb.Part{Size: 1}}}
	transcribed := &filedb.Recording{Speakers: speakers, Transcript: filedb.TranscriptReady}
	storeHello(t, f.cfg.Store, filedb.File{ID: "draft"}, false)
	storeHello(t, f.cfg.Store, filedb.File{ID: "plain"}, true)
	storeHello(t, f.cfg.Store, filedb.File{ID: "talk", Recording: transcribed}, true)
	storeHello(t, f.cfg.Store, filedb.File{ID: "unposted", Recording: transcribed}, false)
	storeHello(t, f.cfg.Store, filedb.File{ID: "untranscribed", Recording: &filedb.Recording{}}, true)
	const notFound = ""
	for _, c := range []struct{ user, path, want string }{
		{"ada", "draft", "hello"},
		{"bob", "draft", notFound},
		{"bob", "plain", "hello"},
		{"ada", "plain", notFound}, // an attachment belongs to its conversation
		{"ada", "unposted", notFound},
		{"bob", "talk/parts/0", "lo"},
		{"bob", "talk/mix", "loh"},
		{"bob", "talk/transcript.vtt", "vtt talk"},
		{"bob", "talk/transcript.txt", "text talk"},
		{"ada", "talk/mix", notFound},
		{"ada", "talk/transcript", notFound},
		{"bob", "plain/parts/0", notFound},
		{"bob", "plain/mix", notFound},
		{"bob", "plain/transcript", notFound},
		{"bob", "untranscribed/transcript", notFound},
	} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, Path+"/"+c.path, http.NoBody)
		request.Header.Set("Authorization", "Bearer "+c.user)
		response := httptest.NewRecorder()
		caller.WithGuard(testaccess.Guard(), f).ServeHTTP(response, request)
		if c.want == notFound {
			require.Equal(t, http.StatusNotFound, response.Code, "%s gets %s", c.user, c.path)
		} else {
			require.Equal(t, c.want, response.Body.String(), "%s gets %s", c.user, c.path)
		}
	}
}
