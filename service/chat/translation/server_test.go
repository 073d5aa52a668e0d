package translation

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/language"

	"hubbub/api/wire"
)

// The fake server responds as LibreTranslate does.
func TestTranslatorResponses(t *testing.T) {
	t.Parallel()
	languages, status, answer := `[]`, http.StatusOK, `{"translatedText":"你好"}`
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			assert.Zero(t, r.ContentLength, "a GET has a body")
			_, _ = fmt.Fprint(w, languages)
			return
		}
		w.WriteHeader(status)
		_, _ = fmt.Fprint(w, answer)
	}))
	defer s.Close()
	translator := New(s.URL, "", slog.New(slog.DiscardHandler))
	ask := func(text string) error {
		_, err := translator.fetch(t.Context(), request{text: text, to: "zh"}, language.Chinese)
		return err
	}
	var refused *wire.Error
	require.ErrorAs(t, ask("while it still loads its languages"), &refused)
	require.Equal(t, http.StatusServiceUnavailable, refused.Code)
	languages = `[{"code":"zh"}]`
	require.NoError(t, ask("once it has them"))
	for _, c := range []struct {
		status int
		answer string
		code   int
		text   string
	}{
		{http.StatusBadRequest, `{"error":"Invalid request: request (4000) exceeds text limit (2000)"}`, http.StatusRequestEntityTooLarge, "length limit"},
		{http.StatusRequestEntityTooLarge, `<html>`, http.StatusRequestEntityTooLarge, "length limit"},
		{http.StatusForbidden, `{"error":"Invalid API key"}`, http.StatusServiceUnavailable, "rejected"},
	} {
		status, answer = c.status, c.answer
		require.ErrorAs(t, ask("hello"), &refused)
		require.Equal(t, c.code, refused.Code, c.answer)
		require.Contains(t, refused.Message, c.text)
	}
}
