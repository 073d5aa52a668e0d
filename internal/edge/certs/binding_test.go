package certs

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"golang.org/x/crypto/acme"
)

// caRequiringBinding starts a CA that requires an external account binding (RFC 8555, section 7.3.4). It issues
// nothing.
func caRequiringBinding(t *testing.T, customer string) (directory string) {
	t.Helper()
	handler := http.NewServeMux()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	refuse := func(w http.ResponseWriter, problem string) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(map[string]string{"type": "urn:ietf:params:acme:error:" + problem})
	}
	handler.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Replay-Nonce", "once")
		switch r.URL.Path {
		case "/directory":
			_ = json.NewEncoder(w).Encode(map[string]string{
				"newNonce":   server.URL + "/nonce",
				"newAccount": server.URL + "/account",
				"newOrder":   server.URL + "/order",
			})
		case "/account":
			var account struct {
				ExternalAccountBinding struct{ Protected string }
			}
			readSigned(t, r.Body, &account)
			var binding struct{ KID string }
			decode(t, account.ExternalAccountBinding.Protected, &binding)
			if binding.KID != customer {
				refuse(w, "externalAccountRequired")
				return
			}
			w.Header().Set("Location", server.URL+"/account/1")
			w.WriteHeader(http.StatusCreated)
			_, _ = io.WriteString(w, `{"status":"valid"}`)
		case "/order":
			refuse(w, "rejectedIdentifier")
		}
	})
	return server.URL + "/directory"
}

func readSigned(t *testing.T, body io.Reader, to any) {
	t.Helper()
	var signed struct{ Payload string }
	assert.NoError(t, json.NewDecoder(body).Decode(&signed)) //nolint:testifylint // on a goroutine of the authority
	decode(t, signed.Payload, to)
}

func decode(t *testing.T, text string, to any) {
	t.Helper()
	decoded, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil && len(decoded) > 0 {
		err = json.Unmarshal(decoded, to)
	}
	assert.NoError(t, err)
}

func TestExternalAccountBinding(t *testing.T) {
	directory := caRequiringBinding(t, "customer")
	for name, test := range map[string]struct {
		binding *acme.ExternalAccountBinding
		refused string // the problem that ends the order
		hint    string
	}{
		"a stranger": {nil, "externalAccountRequired", "--acme-binding"},
		"a customer": {&acme.ExternalAccountBinding{KID: "customer", Key: []byte("key")}, "rejectedIdentifier", "port 443"},
	} {
		t.Run(name, func(t *testing.T) {
			var logged strings.Builder
			o := NewManager(Config{
				Name:      "voice.example.org",
				Store:     &memory{values: make(map[string][]byte)},
				Directory: directory,
				Binding:   test.binding,
				Logger:    slog.New(slog.NewTextHandler(&logged, nil)),
			})
			_, err := o.order(t.Context())
			refused, ok := errors.AsType[*acme.Error](err)
			assert.True(t, ok && strings.HasSuffix(refused.ProblemType, test.refused),
				"the order ends with %v, want %s", err, test.refused)
			o.recordFailure(t.Context(), failures{}, err)
			assert.Contains(t, logged.String(), test.hint, "the log does not name %s: %s", test.hint, &logged)
		})
	}
}
