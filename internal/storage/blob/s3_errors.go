package blob

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"
)

// unavailable marks an error of the store as ErrUnavailable. nil and cancellation stay as they are.
func unavailable(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}

func hasCode(err error, code string) bool {
	response, ok := errors.AsType[minio.ErrorResponse](err)
	return ok && response.Code == code
}

// isFull reports whether an upload failed for lack of space. S3 has no code for that: Garage says
// AccessDenied and "Bucket size quota is reached", MinIO XMinioAdminBucketQuotaExceeded, Ceph
// QuotaExceeded, and Backblaze AccessDenied and "storage cap exceeded".
func isFull(err error) bool {
	r, ok := errors.AsType[minio.ErrorResponse](err)
	if !ok || r.StatusCode == http.StatusTooManyRequests || r.StatusCode == http.StatusServiceUnavailable {
		return false
	}
	text := strings.ToLower(r.Code + " " + r.Message)
	return r.StatusCode == http.StatusInsufficientStorage || strings.Contains(text, "quota") ||
		strings.Contains(text, "storage cap exceeded")
}

// isWithoutVersions reports whether a request about versions failed for good: the store has none, the
// version is gone, or the key may not touch them. Everything else may succeed when it is retried.
func isWithoutVersions(err error) bool {
	r, ok := errors.AsType[minio.ErrorResponse](err)
	if !ok {
		return false
	}
	switch r.StatusCode {
	case http.StatusNotImplemented, http.StatusMethodNotAllowed, http.StatusNotFound:
		return true
	case http.StatusForbidden: // not InvalidAccessKeyId, RequestTimeTooSkewed, or a daily cap at Backblaze
		return r.Code == minio.AccessDenied && !strings.Contains(strings.ToLower(r.Message), "cap exceeded")
	case http.StatusBadRequest:
		return r.Code != "RequestTimeout" && r.Code != "ExpiredToken" && r.Code != "TokenRefreshRequired" &&
			r.Code != "SlowDown"
	}
	return false
}

// strictNotFound fails a request whose 404 does not come from an S3 store, such as that of a reverse
// proxy without a backend. The client library would report it as NoSuchKey.
type strictNotFound struct{ http.RoundTripper }

// RoundTrip implements [http.RoundTripper].
func (t strictNotFound) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(r)
	if err != nil || response.StatusCode != http.StatusNotFound || r.URL.Query().Has("versions") {
		return response, err
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, 64<<10))
	_ = response.Body.Close()
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(body)) > 0 && !bytes.Contains(body, []byte("<Error")) {
		return nil, fmt.Errorf("status 404 without an S3 error: %.80q", body)
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}
