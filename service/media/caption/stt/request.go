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
	"maps"
	"mime/multipart"
	"net"
	"net/http"
	"net/textproto"
	"slices"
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

// IsOutage reports whether an error says nothing about the audio: the request was not sent, or the service refuses its
// key, model or rate. Any other error may be due to one utterance.
func IsOutage(err error) bool {
	if refused, ok := errors.AsType[*ResponseError](err); ok {
		return refused.Status/100 == 3 || slices.Contains([]int{
			http.StatusUnauthorized, http.StatusPaymentRequired, http.StatusForbidden, http.StatusNotFound,
			http.StatusTooManyRequests,
		}, refused.Status)
	}
	_, spent := errors.AsType[*QuotaError](err)
	network, _ := errors.AsType[*net.OpError](err)
	return spent || errors.Is(err, ErrBusy) || errors.Is(err, context.Canceled) ||
		network != nil && network.Op == "dial"
}

// recognize returns the words of an utterance. It repeats the request without options that the service refuses, and
// without the prompt if the service echoes that.
func (e *Engine) recognize(ctx context.Context, pcm []int16, hints Hints) (string, error) {
	terms, language := hints.terms(), hints.languageCode()
	if language == "" && e.settings.Language == "" {
		language = hints.Usual.assumeFor(durationOf(pcm))
	}
	if language == e.settings.Language {
		language = ""
	}
	prompt := option{promptField, promptOf(terms)}
	options := e.support.usable(option{formatField, "verbose_json"}, prompt, option{languageField, language})
	var refused []option
	for {
		text, err := e.send(ctx, pcm, hints, options, language == "")
		without := e.support.suspects(err, options)
		switch {
		case len(without) > 0:
			refused = lasting(err, without)
		case err != nil:
			return "", err
		case slices.Contains(options, prompt) && echoes(text, terms):
			without = []option{prompt}
		default:
			e.support.learn(options, refused)
			return text, nil
		}
		options = slices.DeleteFunc(options, func(o option) bool { return slices.Contains(without, o) })
	}
}

// send makes one request, and counts it. The operator's language applies if the speaker has no other.
func (e *Engine) send(
	ctx context.Context,
	pcm []int16,
	hints Hints,
	options []option,
	defaultLanguage bool,
) (string, error) {
	fields := map[string]string{"model": e.settings.Model, formatField: "json"}
	if defaultLanguage {
		fields[languageField] = e.settings.Language
	}
	e.whisperCpp.addFields(fields, durationOf(pcm))
	for _, o := range options {
		fields[o.field] = o.value
	}
	began := time.Now()
	result, err := e.post(ctx, pcm, fields)
	if err != nil {
		if !errors.Is(ctx.Err(), context.Canceled) {
			e.requests.WithLabelValues("failed").Inc()
		}
		return "", err
	}
	e.requests.WithLabelValues("ok").Inc()
	e.audio.Add(durationOf(pcm).Seconds())
	e.durations.Observe(time.Since(began).Seconds())
	e.whisperCpp.observe(result, time.Since(began))
	e.whisperCpp.dropDoubt(result)
	result.inNoise = isNoisy(pcm)
	text := clean(result.spoken(durationOf(pcm), timesOf(pcm, hints.Ends)...))
	if detected, ok := result.Language.(string); ok && text != "" && fields[languageField] == "" {
		hints.Usual.learn(detected, durationOf(pcm))
	}
	return text, nil
}

func (e *Engine) post(ctx context.Context, pcm []int16, fields map[string]string) (transcription, error) {
	body, contentType := form(pcm, fields)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.endpoint, body)
	if err != nil {
		return transcription{}, redact.Error(err)
	}
	request.Header.Set("Content-Type", contentType)
	if e.settings.Key != "" {
		request.Header.Set("Authorization", "Bearer "+e.settings.Key)
	}
	response, err := e.client.Do(request)
	if err != nil {
		return transcription{}, redact.Error(err)
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return transcription{}, fmt.Errorf("read response: %w", err)
	}
	result, refused := parse(response.StatusCode, content)
	if refused == nil {
		return result, nil
	}
	refused.retryAfter = retry.After(response.Header, time.Now(), maxRetryAfter)
	if e.settings.Key != "" {
		refused.message = strings.ReplaceAll(refused.message, e.settings.Key, "[key]")
	}
	return transcription{}, refused
}

// parse reads a response. OpenAI's errors are objects. Those of whisper.cpp are strings (examples/server/server.cpp),
// services built on FastAPI have a "detail", and older vLLM a "message". An error is one whatever the status says.
func parse(status int, content []byte) (transcription, *ResponseError) {
	var body struct {
		transcription

		Error, Detail, Message json.RawMessage
	}
	err := json.Unmarshal(content, &body)
	mistyped, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if ok && strings.Contains(mistyped.Field, "segments") {
		body.Segments, err = nil, nil // the text is enough
	}
	if err == nil && status == http.StatusOK && body.Text != nil {
		return body.transcription, nil
	}
	var detailed struct{ Message, Code string }
	_ = json.Unmarshal(body.Error, &detailed) // otherwise it is quoted as it is
	// Other bodies are not quoted, since they could be a transcription in another format.
	message := cmp.Or(detailed.Message, string(body.Error), string(body.Detail), string(body.Message),
		`the response is not JSON with a "text"`)
	return transcription{}, &ResponseError{Status: status, code: detailed.Code, message: message}
}

// form encodes a request. Writing to a buffer cannot fail.
func form(pcm []int16, fields map[string]string) (body *bytes.Buffer, contentType string) {
	body = new(bytes.Buffer)
	w := multipart.NewWriter(body)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if fields[name] != "" {
			_ = w.WriteField(name, fields[name])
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
