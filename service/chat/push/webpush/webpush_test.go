package webpush

import (
	"crypto/ecdh"
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/pushservice"
)

func decode(t *testing.T, text string) []byte {
	t.Helper()
	decoded, err := base64.RawURLEncoding.DecodeString(text)
	require.NoError(t, err)
	return decoded
}

// TestRFC8291Example has the values of RFC 8291, appendix A.
func TestRFC8291Example(t *testing.T) {
	t.Parallel()
	own, err := ecdh.P256().NewPrivateKey(decode(t, "yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw"))
	require.NoError(t, err)
	to := Keys{
		Public: decode(t, "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
		Secret: decode(t, "BTBZMqHH6r4Tts7J_aSIgg"),
	}
	require.NoError(t, to.Check())
	padded := append([]byte("When I grow up, I want to be a watermelon"), lastRecord)
	message, err := seal(own, decode(t, "DGv6ra1nlYgDCS1FRnbzlw"), to, padded)
	require.NoError(t, err)
	want := decode(
		t,
		"DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN",
	)
	require.Equal(t, want, message)
}

func TestRequestRoundTrip(t *testing.T) {
	t.Parallel()
	browser := pushservice.New(t, nil)
	subscription := browser.Subscribe()
	to := Keys{Public: decode(t, subscription.Keys.P256dh), Secret: decode(t, subscription.Keys.Auth)}
	key, err := NewKey()
	require.NoError(t, err)
	signer, err := NewSigner(key)
	require.NoError(t, err)

	sizes := make(map[int64]bool)
	for _, text := range []string{"", "short", strings.Repeat("x", MaxPayload)} {
		r, err := signer.NewRequest(t.Context(), Message{
			Endpoint: subscription.Endpoint,
			Contact:  "https://voice.example.org/",
			To:       to,
			Payload:  []byte(text),
			TTL:      time.Minute,
			Topic:    "news",
		}, time.Now())
		require.NoError(t, err)
		sizes[r.ContentLength] = true
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		require.Equal(t, http.StatusCreated, answer.StatusCode)
		got := <-browser.Messages
		require.Equal(t, text, string(got.Text))
		require.Equal(t, time.Minute, got.Life)
		require.Equal(t, signer.PublicKey(), got.Sender)
		require.Equal(t, "https://voice.example.org/", got.Claims["sub"])
	}
	require.Len(t, sizes, 1, "the length leaks the message type")

	_, err = signer.NewRequest(t.Context(),
		Message{Endpoint: subscription.Endpoint, To: to, Payload: make([]byte, MaxPayload+1)}, time.Now())
	require.ErrorIs(t, err, ErrTooLong)
}

func TestInvalidKeys(t *testing.T) {
	t.Parallel()
	good := pushservice.New(t, nil).Subscribe().Keys
	public, secret := decode(t, good.P256dh), decode(t, good.Auth)
	require.NoError(t, Keys{public, secret}.Check())
	for name, k := range map[string]Keys{
		"nothing": {}, "short secret": {public, secret[1:]}, "short key": {public[1:], secret},
		"point not on the curve": {append(append([]byte{}, public[:64]...), public[64]^1), secret},
		"point at infinity":      {[]byte{0}, secret},
	} {
		require.Error(t, k.Check(), name)
	}
}

func TestContactMustBePublic(t *testing.T) {
	t.Parallel()
	for address, good := range map[string]bool{
		"https://voice.example.org/": true, "https://voice.example.org:8443": true, "https://hub.tailnet.ts.net": true,
		"https://xn--fsqu00a.xn--fiqs8s": true,
		"http://voice.example.org/":      false, "http://127.0.0.1:8080/": false, "https://localhost": false,
		"https://hub.local":    false,
		"https://hub.lan:8443": false, "https://hub": false, "https://192.0.2.7/": false,
		"https://[2001:db8::7]/": false, "https://com": false, "": false,
	} {
		require.Equal(t, good, IsContact(address), address)
	}
}
