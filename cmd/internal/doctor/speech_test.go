package doctor

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
)

func TestSpeechServiceIsTriedWithItsModel(t *testing.T) {
	t.Parallel()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("model") != "base" {
			http.Error(w, `{"detail":"unknown model"}`, http.StatusNotFound)
			return
		}
		fmt.Fprint(w, `{"text":""}`)
	}))
	defer service.Close()
	check := func(model string) result {
		cfg := new(settings.Server)
		cfg.TranscribeURL, cfg.TranscribeModel = service.URL, model
		d := Doctor{Settings: cfg, Require: func(...string) error { return nil }}
		r := result{State: "ok"}
		require.NoError(t, d.checkSpeech(t.Context(), &r))
		return r
	}
	assert.Equal(t, "ok", check("base").State)
	failed := check("whisper-1")
	assert.Equal(t, "warning", failed.State)
	assert.Contains(t, fmt.Sprint(failed.Findings), "unknown model")
}
