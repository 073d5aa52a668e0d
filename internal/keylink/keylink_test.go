package keylink_test

import (
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"net/url"
	"os"
	"strings"
	"testing"

	"hubbub/internal/keylink"
)

type vector struct {
	Name, Text, Stripped string
	Known                []string
	Link                 *struct {
		Host, Room, Token string
		Key               *string
		Exposed           bool
	}
}

func vectors(tb testing.TB) (all []vector) {
	tb.Helper()
	data, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		tb.Fatal(err)
	}
	if err := json.Unmarshal(data, &all); err != nil {
		tb.Fatal(err)
	}
	return all
}

func TestVectors(t *testing.T) {
	for _, v := range vectors(t) {
		if got := keylink.Contains(v.Text, v.Known...); got != (v.Stripped != v.Text) {
			t.Errorf("%s: Contains = %v", v.Name, got)
		}
		if got := keylink.Strip(v.Text, v.Known...); got != v.Stripped {
			t.Errorf("%s: Strip = %q, want %q", v.Name, got, v.Stripped)
		}
		var want keylink.Link
		if l := v.Link; l != nil {
			want = keylink.Link{Host: l.Host, Room: l.Room, Token: l.Token, Exposed: l.Exposed}
			if l.Key != nil {
				want.Key, want.Encrypted = *l.Key, true
			}
		}
		if got, ok := keylink.Parse(v.Text); got != want || ok != (v.Link != nil) {
			t.Errorf("%s: Parse = %+v, %v, want %+v", v.Name, got, ok, want)
		}
	}
}

func randomText(random *rand.Rand, bytes int) string {
	data := make([]byte, bytes)
	for i := range data {
		data[i] = byte(random.UintN(256))
	}
	return base64.RawURLEncoding.EncodeToString(data)
}

func TestNestedEncodingsAreRepairedAndStripped(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	encodings := []func(string) string{
		url.QueryEscape,
		strings.NewReplacer("&", "&amp;", "#", "&#35;").Replace,
		strings.NewReplacer("#", "＃", "=", "＝", "/", "／").Replace,
		strings.NewReplacer("k", "k\u200b", "_", `\_`).Replace,
		func(s string) string { return "https://www.google.com/url?q=" + url.QueryEscape(s) + "&sa=D" },
		func(s string) string { return "see <" + s + ">." },
	}
	for range 1000 {
		key := randomText(random, 16)
		text := "https://voice.example.org/r/plans#k=" + key
		for _, i := range random.Perm(len(encodings))[:random.IntN(4)] {
			text = encodings[i](text)
		}
		if link, _ := keylink.Parse(text); link.Room != "plans" || link.Key != key {
			t.Fatalf("Parse(%q) = %+v", text, link)
		}
		if stripped := keylink.Strip(text); keylink.Contains(stripped, key) {
			t.Fatalf("Strip(%q) = %q", text, stripped)
		}
	}
}

func TestTokensAndCiphertextPass(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	known := []string{randomText(random, 16), "planningplanningplanng"}
	for range 2000 {
		for _, prefix := range []string{"", "e2ee1:", "call:", "planning-"} {
			if text := prefix + randomText(random, 8+random.IntN(100)); keylink.Contains(text, known...) {
				t.Fatalf("%q is taken for a key", text)
			}
		}
	}
}

func FuzzStrip(f *testing.F) {
	for _, v := range vectors(f) {
		f.Add(v.Text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		stripped := keylink.Strip(text)
		if keylink.Contains(stripped) || keylink.Contains(text) == (stripped == text) {
			t.Errorf("Strip(%q) = %q", text, stripped)
		}
		if link, _ := keylink.Parse(text); keylink.Contains(text) && !link.Encrypted {
			t.Errorf("Parse(%q) = %+v, which is not encrypted", text, link)
		}
	})
}
