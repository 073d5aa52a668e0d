package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"strconv"
	"strings"
)

// uploadTries limits consecutive upload retries that make no progress.
const uploadTries = 5

// Upload uploads a file and returns the ID to attach to a message. It resumes after a connection failure. Token may be
// a resume token.
func (h HTTP) Upload(ctx context.Context, name string, content io.ReadSeeker) (id string, err error) {
	if err := checkTexts(name); err != nil && !h.AllowKeyLinks {
		return "", fmt.Errorf("uploading: %w", err)
	}
	size, err := content.Seek(0, io.SeekEnd)
	if err != nil {
		return "", fmt.Errorf("measuring %s: %w", name, err)
	}
	created, err := h.tus(ctx, http.MethodPost, "/v1/files", http.NoBody, map[string]string{
		"Upload-Length":   strconv.FormatInt(size, 10),
		"Upload-Metadata": "filename " + base64.StdEncoding.EncodeToString([]byte(name)),
	})
	if err != nil {
		return "", err
	}
	id = path.Base(created.Get("Location"))
	offset := int64(0)
	for tries := 0; ; {
		if _, err := content.Seek(offset, io.SeekStart); err != nil {
			return "", fmt.Errorf("reading %s: %w", name, err)
		}
		_, err := h.tus(ctx, http.MethodPatch, "/v1/files/"+id, io.LimitReader(content, size-offset), map[string]string{
			"Upload-Offset": strconv.FormatInt(offset, 10), "Content-Type": "application/offset+octet-stream",
		})
		if err == nil {
			return id, nil
		}
		if _, refused := errors.AsType[*Error](err); refused || ctx.Err() != nil || tries == uploadTries {
			return "", err
		}
		tries++
		if at, err := h.tus(ctx, http.MethodHead, "/v1/files/"+id, http.NoBody, nil); err == nil {
			now, _ := strconv.ParseInt(at.Get("Upload-Offset"), 10, 64)
			if now == size {
				return id, nil
			}
			if now > offset {
				offset, tries = now, 0
			}
		}
	}
}

// tus sends a tus 1.0 request and returns the response header.
func (h HTTP) tus(
	ctx context.Context, method, path string, body io.Reader, header map[string]string,
) (http.Header, error) {
	all := http.Header{"Tus-Resumable": {"1.0.0"}}
	for name, value := range header {
		all.Set(name, value)
	}
	resp, err := h.Request(ctx, method, path, body, all)
	if err != nil {
		return nil, err
	}
	return resp.Header, resp.Body.Close()
}

// Download returns the content of a file, which the caller closes.
func (h HTTP) Download(ctx context.Context, id string) (io.ReadCloser, error) {
	resp, err := h.Request(ctx, http.MethodGet, "/v1/files/"+id, http.NoBody, nil)
	if err != nil {
		return nil, err
	}
	return resp.Body, nil
}

// Request sends any request and returns the response, whose body the caller must close. An error response is returned
// as an [*Error]. The request's body is not checked for room keys.
func (h HTTP) Request(
	ctx context.Context, method, path string, body io.Reader, header http.Header,
) (*http.Response, error) {
	if err := checkTexts(h.URL+path, h.Token); err != nil && !h.AllowKeyLinks {
		return nil, fmt.Errorf("%s request: %w", method, err)
	}
	req, err := http.NewRequestWithContext(ctx, method, h.URL+path, body)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	maps.Copy(req.Header, h.Header)
	maps.Copy(req.Header, header)
	if h.Token != "" {
		req.Header.Set("Authorization", "Bearer "+h.Token)
	}
	if id, secret, is := strings.Cut(h.Key, ":"); is {
		req.SetBasicAuth(id, secret)
	}
	client := h.Client
	if client == nil {
		client = http.DefaultClient
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	if resp.StatusCode < http.StatusBadRequest {
		return resp, nil
	}
	defer func() { _ = resp.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(resp.Body, maxFrame))
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	var refused struct {
		Error *Error `json:"error"`
	}
	if err := json.Unmarshal(data, &refused); err != nil || refused.Error == nil {
		return nil, fmt.Errorf("%s %s: %s", method, path, resp.Status)
	}
	return nil, refused.Error
}
