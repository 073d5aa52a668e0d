package blob_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/blob"
)

func mockBucket(t *testing.T, serve http.HandlerFunc) *blob.Bucket {
	t.Helper()
	store := httptest.NewServer(serve)
	t.Cleanup(store.Close)
	b, err := blob.ParseBucket(
		"s3+http://key:secret@" + strings.TrimPrefix(store.URL, "http://") + "/files?region=us-east-1",
	)
	require.NoError(t, err)
	return b
}

func s3Error(status int, code, message string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, message)
	}
}

func serveObject(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Last-Modified", "Thu, 24 Dec 2026 15:00:00 GMT")
	_, _ = w.Write([]byte("content"))
}

func tryGet(t *testing.T, s blob.Store, key string) error {
	t.Helper()
	content, err := s.Get(t.Context(), key, 0)
	if err == nil {
		require.NoError(t, content.Close())
	}
	return err
}

func TestOnlyAMissingObjectIsNotFound(t *testing.T) {
	t.Parallel()
	denied, missing := s3Error(http.StatusForbidden, "AccessDenied", "Access Denied"),
		s3Error(http.StatusNotFound, "NoSuchKey", "")
	revoked := s3Error(http.StatusForbidden, "AccessDenied", "Forbidden: No such key: key")
	capped := s3Error(http.StatusForbidden, "AccessDenied",
		"Cannot download file, download bandwidth or transaction (Class B) cap exceeded.")
	noBucket := s3Error(http.StatusNotFound, "NoSuchBucket", "")
	for name, c := range map[string]struct {
		readBefore, wanted, others http.HandlerFunc
		want                       error
	}{
		"missing":                   {serveObject, missing, missing, blob.ErrNotFound},
		"missing, without listing":  {serveObject, denied, denied, blob.ErrNotFound},
		"this object is forbidden":  {serveObject, denied, missing, blob.ErrUnavailable},
		"permission was withdrawn":  {denied, denied, denied, blob.ErrUnavailable},
		"revoked key at Garage":     {revoked, revoked, revoked, blob.ErrUnavailable},
		"download cap at Backblaze": {capped, capped, capped, blob.ErrUnavailable},
		"missing bucket":            {noBucket, noBucket, noBucket, blob.ErrUnavailable},
		"a proxy without a backend": {http.NotFound, http.NotFound, http.NotFound, blob.ErrUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var later atomic.Bool
			b := mockBucket(t, func(w http.ResponseWriter, r *http.Request) {
				switch key := path.Base(r.URL.Path); {
				case !later.Load():
					serveObject(w, r)
				case key == "before":
					c.readBefore(w, r)
				case key == "wanted":
					c.wanted(w, r)
				default:
					c.others(w, r)
				}
			})
			require.NoError(t, tryGet(t, b, "before"))
			later.Store(true)
			require.ErrorIs(t, tryGet(t, b, "wanted"), c.want)
		})
	}
	require.ErrorIs(t, tryGet(t, mockBucket(t, denied), "wanted"), blob.ErrUnavailable, "nothing was ever readable")
}

func TestDeleteFailsWhileVersionsMayRemain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status        int
		code, message string
		want          error
	}{
		{http.StatusNotImplemented, "NotImplemented", "", nil},
		{http.StatusBadRequest, "InvalidArgument", "", nil},
		{http.StatusForbidden, "AccessDenied", "Access Denied", nil},
		{http.StatusNotFound, "NoSuchVersion", "", nil},
		{http.StatusServiceUnavailable, "SlowDown", "", blob.ErrUnavailable},
		{http.StatusInternalServerError, "InternalError", "", blob.ErrUnavailable},
		{http.StatusTooManyRequests, "TooManyRequests", "", blob.ErrUnavailable},
		{http.StatusBadRequest, "RequestTimeout", "", blob.ErrUnavailable},
		{http.StatusConflict, "OperationAborted", "", blob.ErrUnavailable},
		{http.StatusForbidden, "InvalidAccessKeyId", "", blob.ErrUnavailable},
		{http.StatusForbidden, "AccessDenied", "Transaction cap exceeded", blob.ErrUnavailable},
	} {
		for _, failing := range []string{"versions", "versionId"} { // the listing, or the deletion of a version
			t.Run(fmt.Sprint(c.status, c.code, c.message, failing), func(t *testing.T) {
				t.Parallel()
				b := mockBucket(t, func(w http.ResponseWriter, r *http.Request) {
					switch {
					case r.URL.Query().Has(failing):
						s3Error(c.status, c.code, c.message)(w, r)
					case r.Method == http.MethodDelete:
						w.WriteHeader(http.StatusNoContent)
					default:
						_, _ = fmt.Fprint(
							w,
							"<ListVersionsResult><Version><Key>a</Key><VersionId>1</VersionId></Version></ListVersionsResult>",
						)
					}
				})
				require.ErrorIs(t, b.Delete(t.Context(), "a"), c.want)
			})
		}
	}
	require.ErrorIs(t, mockBucket(t, http.NotFound).Delete(t.Context(), "a"), blob.ErrUnavailable,
		"a proxy without a backend")

	ctx, cancel := context.WithCancel(t.Context())
	interrupted := mockBucket(t, func(w http.ResponseWriter, _ *http.Request) {
		cancel()
		w.WriteHeader(http.StatusNoContent)
	})
	require.ErrorIs(t, interrupted.Delete(ctx, "a"), context.Canceled)
}

func TestEachOutageIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var down atomic.Bool
	var log bytes.Buffer
	s := blob.LogOutages(mockBucket(t, func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			s3Error(http.StatusForbidden, "InvalidAccessKeyId", "")(w, r)
			return
		}
		serveObject(w, r)
	}), slog.New(slog.NewTextHandler(&log, nil)))
	for _, failing := range []bool{false, true, true, false, false, true, true} {
		down.Store(failing)
		require.Equal(t, failing, tryGet(t, s, "a") != nil)
	}
	require.Equal(t, 2, strings.Count(log.String(), `msg="file storage unavailable"`))
	require.Equal(t, 1, strings.Count(log.String(), "file storage available again"))
}

type fullStore struct{ blob.Store }

func (fullStore) Create() (*os.File, error) { return nil, blob.ErrFull }

func TestFullStorageIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	s := blob.LogOutages(fullStore{}, slog.New(slog.NewTextHandler(&log, nil)))
	for range 3 {
		_, err := s.Create()
		require.ErrorIs(t, err, blob.ErrFull)
	}
	require.Equal(t, 1, strings.Count(log.String(), `msg="file storage is full"`))
}
