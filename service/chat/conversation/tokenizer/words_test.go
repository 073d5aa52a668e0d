package tokenizer_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"hubbub/service/chat/conversation/tokenizer"
)

func TestTokens(t *testing.T) {
	t.Parallel()
	for text, tokens := range map[string]string{
		"":                             "",
		"Hello, hello WORLD!":          "hello world",
		"Un café à Łódź, Straße 7":     "un cafe a lodz strasse 7",
		"我们在上海市见":                      "我们 们在 在上 上海 海市 市见 见",
		"去上海，明天":                       "去上 上海 海 明天 天",
		"Go语言2026":                     "go 语言 言 2026",
		"コーヒーを飲む":                      "コー ーヒ ヒー ーを を飲 飲む む",
		"학교에 가요":                       "학교 교에 에 가요 요",
		"สวัสดี":                       "สว วั ัส สด ดี ี",
		"ＡＢＣ ｶﾞ":                       "abc ガ",
		"done 👍🏽 ❤️":                   "done 👍 ❤",
		"a_b don't":                    "a b don t",
		"5 € or $6":                    "5 € or ＄ 6",
		"\x00\xff broken \xe4":         "broken",
		strings.Repeat("x", 50) + " y": strings.Repeat("x", 32) + " y",
	} {
		require.Equal(t, tokens, strings.Join(tokenizer.Tokens(text), " "), "%q", text)
	}
}

func TestQueryMatches(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		query, text string
		found       bool
	}{
		{"cafe", "Ein Café!", true},
		{"CAFÉ", "cafeteria", true},
		{"welco", "Welcome home", true},
		{"go", "google", false}, // too short for a prefix match
		{"go", "let's GO", true},
		{"home welcome", "Welcome home", true},
		{"home sweet", "Welcome home", false},
		{`"welcome home"`, "Welcome  home!", true},
		{`"welcome home"`, "Welcome, home!", false}, // punctuation is significant
		{`"C++"`, "we write C++", true},
		{`"C++"`, "C is older", false},
		{`"c"`, "C is older", true},
		{`".NET"`, "the net", false},
		{`"don’t"`, "I don't", true},
		{`"1.2.3"`, "v1.2.3 is out", true},
		{"1.2.3", "v1.2.3 is out", true},
		{"1.2.3", "3.2.1", false},
		{"1.2.3", "1.2.34", false},
		{"1.2.3", "11.2.3", false},
		{"10:30", "at 10:30?", true},
		{`"€"`, "5 €", true},
		{"€", "5€", true},
		{`"$5"`, "only $5", true},
		{`"$5"`, "only 5", false},
		{"عليكم", "السلام علیکم", true}, // Arabic and Persian letters
		{"علیکم", "السلام عليكم", true},
		{`"上海见"`, "我们在上海见面", true},
		{`"home welcome"`, "Welcome home", false},
		{"“welcome home”", "welcome to my home", false},
		{`"welcome hom`, "home: welcome", true}, // still being typed
		{`"welcome hom"`, "welcome home", false},
		{"上海", "我们在上海见", true},
		{"上海市", "上海和海市蜃楼", false},
		{"海", "上海", true},
		{"上", "上海", true},
		{"上海 明天", "明天去上海", true},
		{"上海", "上 海", false},
		{"咖啡", "喝Coffee還是咖啡？", true},
		{"👍", "ok 👍🏿", true},
		{"", "anything", true},
		{"!?", "anything", true},
	} {
		require.Equal(t, c.found, tokenizer.Parse(c.query).Matches(c.text), "%q in %q", c.query, c.text)
		if c.found {
			requireTokens(t, c.query, c.text)
		}
	}
}

// requireTokens checks that the database index would also match the text.
func requireTokens(t *testing.T, query, text string) {
	t.Helper()
	kept := tokenizer.Tokens(text)
	for _, token := range tokenizer.Parse(query).Tokens() {
		require.True(t, slices.ContainsFunc(kept, func(k string) bool {
			return k == token.Text || token.Prefix && strings.HasPrefix(k, token.Text)
		}), "%q of the query %q is not in the tokens %q", token.Text, query, kept)
	}
}

func FuzzATextIsFoundByAnyOfItsParts(f *testing.F) {
	for _, text := range []string{"Hello wörld", "我们在上海见 tomorrow", "学校 학교에", "ﷺ ½ ｶﾞ", "İıſK\u0345\u0300a", "x\u0301\u200d👩‍👩‍👧", "\xff\xe4 ก\u0e31"} {
		f.Add(text, 3)
	}
	f.Fuzz(func(t *testing.T, text string, cut int) {
		for _, token := range tokenizer.Tokens(text) {
			require.True(t, utf8.ValidString(token))
			require.False(t, strings.ContainsFunc(token, func(r rune) bool {
				return r < utf8.RuneSelf && (r < '0' || r > '9') && (r < 'a' || r > 'z')
			}), "%q", token)
		}
		fields := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \"“”„«»", r) })
		if len(fields) == 0 || cut < 0 {
			return
		}
		query := fields[cut%len(fields)]
		require.True(t, tokenizer.Parse(query).Matches(text), "%q in %q", query, text)
		requireTokens(t, query, text)
	})
}
