package client_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gorilla/websocket"

	"hubbub/signaling/client"
)

const keyLink = "https://voice.example.org/r/plans#k=Zk3_pQ7x-Lm9aB2cVt8RhQ"

func TestKeyLinkNeedsConsentOnWebSocket(t *testing.T) {
	for _, allow := range []bool{false, true} {
		first := make(chan string, 1)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
			if err != nil {
				close(first)
				return
			}
			defer func() { _ = conn.Close() }()
			_, frame, _ := conn.ReadMessage()
			first <- string(frame)
		}))
		t.Cleanup(server.Close)
		c, err := client.Dial(t.Context(), "ws"+server.URL[len("http"):], client.Options{AllowKeyLinks: allow})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Abort)
		err = c.Notify("any", map[string]any{"nested": []string{"see <" + keyLink + ">"}})
		if errors.Is(err, client.ErrKeyLink) == allow {
			t.Fatalf("allow = %v: %v", allow, err)
		}
		if !allow {
			if _, err := c.Connect(
				t.Context(),
				client.ConnectParams{Name: keyLink},
			); !errors.Is(
				err,
				client.ErrKeyLink,
			) {
				t.Fatalf("Connect: %v", err)
			}
			if err := c.Notify("any", []string{client.StripKeyLinks(keyLink)}); err != nil {
				t.Fatal(err)
			}
		}
		if frame := <-first; !strings.Contains(frame, "/r/plans") || strings.Contains(frame, "#k=") != allow {
			t.Errorf("allow = %v: the server got %s", allow, frame)
		}
	}
}

func TestKeyLinkNeedsConsentOverHTTP(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer server.Close()
	h := client.HTTP{URL: server.URL}
	_, upload := h.Upload(t.Context(), keyLink+".txt", strings.NewReader("x"))
	for name, err := range map[string]error{
		"body":   h.Post(t.Context(), "/v1/any", map[string]string{"text": keyLink}, nil),
		"query":  h.Post(t.Context(), "/v1/any?q="+strings.Replace(keyLink, "#", "%23", 1), nil, nil),
		"token":  client.HTTP{URL: server.URL, Token: keyLink}.Post(t.Context(), "/v1/any", nil, nil),
		"upload": upload,
	} {
		if !errors.Is(err, client.ErrKeyLink) {
			t.Errorf("%s: %v", name, err)
		}
	}
	h.AllowKeyLinks = true
	if err := h.Post(t.Context(), "/v1/any", []string{keyLink}, nil); err != nil || requests.Load() != 1 {
		t.Errorf("with consent: %v, after %d requests", err, requests.Load())
	}
}

func TestUsedKeysAreRecognizedWithoutTheirLink(t *testing.T) {
	const given = "p8Lq2Wx_Rt5Yb-Nc7Hd3Fw"
	if _, err := client.NewEncryption("plans", given); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{given, client.GenerateRoomKey()} {
		if got := client.StripKeyLinks("(" + key + ")"); got != "()" {
			t.Errorf("got %q", got)
		}
	}
}
