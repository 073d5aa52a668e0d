package stt

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"strings"
	"time"

	"hubbub/internal/redact"
	"hubbub/internal/retry"
	"hubbub/service/media/caption/utterance"
)

// maxResponse limits a response body, in bytes.
const maxResponse = 256 << 10

// ResponseError is a response without a transcription.
type ResponseError struct {
	Status     int
	code       string // OpenAI's error.code
	message    string
	retryAfter time.Duration
}

func (e *ResponseError) Error() string { return fmt.Sprintf("status %d: %.200s", e.Status, e.message) }

// IsRejected reports whether the service may have refused this audio only, so that other utterances can succeed.
func IsRejected(err error) bool {
	refused, ok := errors.AsType[*ResponseError](err)
	return ok &&
		(refused.Status == http.StatusBadRequest || refused.Status == http.StatusRequestEntityTooLarge || refused.Status == http.StatusUnprocessableEntity)
}

// isTransient follows OpenAI's clients (openai-python, _base_client.py, _should_retry). An exhausted budget has the
// status 429 too, but does not pass by waiting.
func isTransient(err error) bool {
	refused, ok := errors.AsType[*ResponseError](err)
	if !ok {
		return !errors.Is(err, ErrBusy)
	}
	switch refused.Status {
	case http.StatusRequestTimeout, http.StatusConflict:
		return true
	case http.StatusTooManyRequests:
		return refused.code != "insufficient_quota"
	}
	return refused.Status >= http.StatusInternalServerError
}

func (e *Engine) post(ctx context.Context, pcm []int16) (string, error) {
	body, contentType := e.form(pcm)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.endpoint, body)
	if err != nil {
		return "", redact.Error(err)
	}
	request.Header.Set("Content-Type", contentType)
	if e.settings.Key != "" {
		request.Header.Set("Authorization", "Bearer "+e.settings.Key)
	}
	response, err := e.client.Do(request)
	if err != nil {
		return "", redact.Error(err)
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return "", fmt.Errorf("read response: %w", err)
	}
	text, refused := parse(response.StatusCode, content)
	if refused == nil {
		return text, nil
	}
	refused.retryAfter = retry.After(response.Header, time.Now(), maxRetryAfter)
	if e.settings.Key != "" {
		refused.message = strings.ReplaceAll(refused.message, e.settings.Key, "[key]")
	}
	return "", refused
}

// parse reads a response. OpenAI's errors are objects. Those of whisper.cpp are strings (examples/server/server.cpp),
// and services built on FastAPI have a "detail". An error is one whatever the status says.
func parse(status int, content []byte) (string, *ResponseError) {
	var body struct {
		Text          *string
		Error, Detail json.RawMessage
	}
	if json.Unmarshal(content, &body) == nil && status == http.StatusOK && body.Text != nil {
		return *body.Text, nil
	}
	var detailed struct{ Message, Code string }
	_ = json.Unmarshal(body.Error, &detailed) // otherwise it is quoted as it is
	// Other bodies are not quoted, since they could be a transcription in another format.
	message := cmp.Or(detailed.Message, string(body.Error), string(body.Detail),
		`the response is not JSON with a "text"`)
	return "", &ResponseError{Status: status, code: detailed.Code, message: message}
}

// form encodes a request. Writing to a buffer cannot fail.
func (e *Engine) form(pcm []int16) (body *bytes.Buffer, contentType string) {
	body = new(bytes.Buffer)
	w := multipart.NewWriter(body)
	for _, field := range [][2]string{{"model", e.settings.Model}, {"language", e.settings.Language}, {"response_format", "json"}} {
		if field[1] != "" {
			_ = w.WriteField(field[0], field[1])
		}
	}
	file, _ := w.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {multipart.FileContentDisposition("file", "speech.wav")}, "Content-Type": {"audio/wav"},
	})
	_, _ = file.Write(wave(pcm))
	_ = w.Close()
	return body, w.FormDataContentType()
}

// wave returns a WAV file of 16-bit mono PCM, which every service reads without FFmpeg.
func wave(pcm []int16) []byte {
	const headerSize, formatSize, formatPCM, channels, sampleSize = 44, 16, 1, 1, 2
	le, size := binary.LittleEndian, uint32(len(pcm)*sampleSize)
	b := le.AppendUint32(append(make([]byte, 0, headerSize+size), "RIFF"...), headerSize-8+size)
	b = le.AppendUint32(append(b, "WAVEfmt "...), formatSize)
	b = le.AppendUint16(le.AppendUint16(b, formatPCM), channels)
	b = le.AppendUint32(le.AppendUint32(b, utterance.Rate), utterance.Rate*sampleSize)
	b = le.AppendUint16(le.AppendUint16(b, sampleSize), 8*sampleSize)
	b = le.AppendUint32(append(b, "data"...), size)
	for _, sample := range pcm {
		b = le.AppendUint16(b, uint16(sample))
	}
	return b
}

func durationOf(pcm []int16) time.Duration { return utterance.Utterance{PCM: pcm}.Duration() }
