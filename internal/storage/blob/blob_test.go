package blob_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/blob"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/s3"
)

// bucket starts the S3 server that the environment names, which ends with the test, and returns a
// bucket of it.
func bucket(t *testing.T) *blob.Bucket {
	t.Helper()
	b, err := blob.ParseBucket("s3+http://key:secret@" + s3.Start(t) + "/files/hubbub?region=us-east-1")
	require.NoError(t, err)
	return b
}

// put stores text under a key.
func put(t *testing.T, s blob.Store, key, text string) {
	t.Helper()
	file, err := s.Create()
	require.NoError(t, err)
	defer blob.Discard(file)
	_, err = file.WriteString(text)
	require.NoError(t, err)
	require.NoError(t, s.Put(t.Context(), key, file))
}

func TestStoreConformance(t *testing.T) {
	t.Parallel()
	t.Run("folder", func(t *testing.T) {
		f, err := blob.OpenFolder(t.TempDir())
		require.NoError(t, err)
		conform(t, f)
	})
	t.Run("S3", func(t *testing.T) { conform(t, bucket(t)) })
}

func conform(t *testing.T, s blob.Store) {
	t.Helper()
	put(t, s, "abc.1", "hello world")
	put(t, s, "abc.2", "")
	read := func(key string, offset int64) string {
		t.Helper()
		content, err := s.Get(t.Context(), key, offset)
		require.NoError(t, err)
		defer func() { require.NoError(t, content.Close()) }()
		text, err := io.ReadAll(content)
		require.NoError(t, err)
		return string(text)
	}
	require.Equal(t, "hello world", read("abc.1", 0))
	require.Equal(t, "world", read("abc.1", 6))
	require.Empty(t, read("abc.2", 0))
	_, err := s.Get(t.Context(), "abc.3", 0)
	require.ErrorIs(t, err, blob.ErrNotFound)

	r := blob.Open(t.Context(), s, "abc.1", 11)
	defer func() { require.NoError(t, r.Close()) }()
	for _, from := range []int64{0, 6, 2} {
		size, err := r.Seek(0, io.SeekEnd)
		require.NoError(t, err)
		require.EqualValues(t, 11, size)
		_, err = r.Seek(from, io.SeekStart)
		require.NoError(t, err)
		part := make([]byte, 3)
		_, err = io.ReadFull(r, part)
		require.NoError(t, err)
		require.Equal(t, "hello world"[from:from+3], string(part))
	}

	large := make([]byte, 20<<20) // above the client library's multipart threshold
	for i := range large {
		large[i] = byte(i >> 8)
	}
	put(t, s, "large.1", string(large))
	require.Equal(t, string(large[19<<20:]), read("large.1", 19<<20))
	for _, key := range []string{"abc.1", "large.1", "never.1"} {
		require.NoError(t, s.Delete(t.Context(), key))
	}
	_, err = s.Get(t.Context(), "abc.1", 0)
	require.ErrorIs(t, err, blob.ErrNotFound)
	require.Empty(t, read("abc.2", 0))
}

func TestDeleteRemovesAllVersions(t *testing.T) {
	t.Parallel()
	address := s3.Start(t, "--versioning-dir", t.TempDir())
	admin, err := minio.New(address,
		&minio.Options{Creds: credentials.NewStaticV4("key", "secret", ""), Region: "us-east-1"})
	require.NoError(t, err)
	require.NoError(t, admin.EnableVersioning(t.Context(), "files"))
	b, err := blob.ParseBucket("s3+http://key:secret@" + address + "/files/hubbub?region=us-east-1")
	require.NoError(t, err)
	versions := func() (keys []string) {
		for v := range admin.ListObjectsIter(t.Context(), "files", minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
			require.NoError(t, v.Err)
			keys = append(keys, v.Key)
		}
		return keys
	}
	put(t, b, "abc.1", "hello")
	put(t, b, "abc.1", "hello")
	put(t, b, "abc.10", "hello")
	require.Len(t, versions(), 3)
	require.NoError(t, b.Delete(t.Context(), "abc.1"))
	require.Equal(t, []string{"hubbub/abc.10"}, versions())
}

// A mock store returns the errors of various S3 implementations.
func TestPutErrorClassification(t *testing.T) {
	t.Parallel()
	var refusal atomic.Pointer[minio.ErrorResponse] // nil: success
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if r := refusal.Load(); r != nil {
			w.WriteHeader(r.StatusCode)
			_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", r.Code, r.Message)
			return
		}
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
	}))
	defer store.Close()
	b, err := blob.ParseBucket(
		strings.Replace(store.URL, "http://", "s3+http://key:secret@", 1) + "/files?region=us-east-1",
	)
	require.NoError(t, err)
	for _, c := range []struct {
		status        int
		code, message string
		want          error
	}{
		{http.StatusForbidden, "AccessDenied", "Forbidden: Bucket size quota is reached, maximum total size of objects for this bucket: 1000", blob.ErrFull},
		{http.StatusBadRequest, "XMinioAdminBucketQuotaExceeded", "Bucket quota exceeded", blob.ErrFull},
		{http.StatusForbidden, "QuotaExceeded", "", blob.ErrFull},
		{http.StatusForbidden, "AccessDenied", "Cannot upload files, storage cap exceeded.", blob.ErrFull},
		{http.StatusForbidden, "AccessDenied", "Access Denied.", blob.ErrUnavailable},
		{http.StatusForbidden, "AccessDenied", "Transaction cap exceeded", blob.ErrUnavailable},
		{http.StatusTooManyRequests, "TooManyRequests", "Request quota exceeded", blob.ErrUnavailable},
		{http.StatusNotFound, "NoSuchKey", "", blob.ErrUnavailable},
	} {
		refusal.Store(&minio.ErrorResponse{StatusCode: c.status, Code: c.code, Message: c.message})
		file, err := b.Create()
		require.NoError(t, err)
		require.ErrorIs(t, b.Put(t.Context(), "abc.1", file), c.want, c.code)
		blob.Discard(file)
	}
}

func TestUnreachableBucketIsUnavailable(t *testing.T) {
	t.Parallel()
	there := bucket(t)
	require.NoError(t, there.Check(t.Context()))
	nobody := net.JoinHostPort(loopback.Host(t), strconv.Itoa(loopback.Port))
	unreachable, err := blob.ParseBucket("s3+http://key:secret@" + nobody + "/files")
	require.NoError(t, err)
	require.ErrorIs(t, unreachable.Check(t.Context()), blob.ErrUnavailable)
	_, err = unreachable.Get(t.Context(), "abc.1", 0)
	require.ErrorIs(t, err, blob.ErrUnavailable)
}

func TestParseBucket(t *testing.T) {
	t.Parallel()
	b, err := blob.ParseBucket("s3://key:secret@s3.example.org/files/of/hubbub?region=eu")
	require.NoError(t, err)
	require.Equal(t, "s3://s3.example.org/files/of/hubbub", b.String())
	for _, wrong := range []string{"", "s3://host/files", "s3://key@host/files", "s3://key:secret@host", "https://key:secret@host/files", "s3://key:sec\x00ret@host/files"} {
		_, err := blob.ParseBucket(wrong)
		require.Error(t, err, wrong)
		require.NotContains(t, err.Error(), "sec\x00ret")
	}
}
