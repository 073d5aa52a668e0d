package translation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/language"

	"hubbub/internal/redact"
)

const (
	maxResponseBytes = 1 << 20 // bytes
	// languagesTTL is how long the language list is cached.
	languagesTTL = time.Hour
)

// server is a client for the LibreTranslate API.
type server struct {
	url, key string
	client   *http.Client

	mu        sync.Mutex
	fetchedAt time.Time
	codes     []string // the server's language codes
	matcher   language.Matcher
}

// errNoLanguages is returned while the server is still loading its languages.
var errNoLanguages = errors.New("the translator has no languages")

// responseError is an error response from the server.
type responseError struct {
	status string
	code   int
	text   string
}

func (e *responseError) Error() string { return e.status + ": " + e.text }

// tooLong reports whether the text exceeds the server's --char-limit (400) or a proxy's limit (413).
func (e *responseError) tooLong() bool {
	return e.code == http.StatusRequestEntityTooLarge || strings.Contains(e.text, "exceeds text limit")
}

func (s *server) get(ctx context.Context, path string, result any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("create translator request: %w", redact.Error(err))
	}
	return s.do(request, result)
}

func (s *server) post(ctx context.Context, path string, params, result any) error {
	body, err := json.Marshal(params)
	if err != nil {
		return fmt.Errorf("encode a request: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url+path, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("create translator request: %w", redact.Error(err))
	}
	request.Header.Set("Content-Type", "application/json")
	return s.do(request, result)
}

func (s *server) do(request *http.Request, result any) error {
	response, err := s.client.Do(request)
	if err != nil {
		return fmt.Errorf("translator request: %w", redact.Error(err))
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return fmt.Errorf("read translator response: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		var refused struct{ Error string }
		_ = json.Unmarshal(body, &refused) // the status suffices
		return fmt.Errorf("translator request: %w", &responseError{response.Status, response.StatusCode, refused.Error})
	}
	if err := json.Unmarshal(body, result); err != nil {
		return fmt.Errorf("decode translator response: %w", err)
	}
	return nil
}

// find returns the server's code for a language. Servers differ: Chinese is zh, zh-Hans or zh-CN.
func (s *server) find(ctx context.Context, wanted language.Tag) (code string, known bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.fetchedAt) > languagesTTL {
		var languages []struct{ Code string }
		if err := s.get(ctx, "/languages", &languages); err != nil {
			return "", false, err
		}
		s.codes = nil
		var tags []language.Tag
		for _, l := range languages {
			if tag, err := language.Parse(l.Code); err == nil {
				s.codes, tags = append(s.codes, l.Code), append(tags, tag)
			}
		}
		if len(s.codes) == 0 {
			return "", false, errNoLanguages
		}
		s.fetchedAt, s.matcher = time.Now(), language.NewMatcher(tags)
	}
	_, at, confidence := s.matcher.Match(wanted)
	return s.codes[at], confidence >= language.High, nil
}

func (s *server) translate(ctx context.Context, text, to string) (Translation, error) {
	var body struct {
		TranslatedText   string
		DetectedLanguage struct{ Language string }
	}
	err := s.post(ctx, "/translate", map[string]string{
		"q": text, "source": "auto", "target": to, "format": "text", "api_key": s.key,
	}, &body)
	return Translation{Text: strings.ToValidUTF8(body.TranslatedText, ""), From: body.DetectedLanguage.Language}, err
}
