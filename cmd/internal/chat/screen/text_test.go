package screen

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/signaling/client"
)

func TestLineBreakingFollowsScriptRules(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text  string
		width int
		want  []string
	}{
		{"hello big world", 10, []string{"hello big", "world"}},
		{"hello 今天我们去公园", 10, []string{"hello 今天", "我们去公园"}},
		{"你好,世界", 4, []string{"你", "好,", "世界"}}, // no comma begins a line
		{"abcdefgh", 3, []string{"abc", "def", "gh"}},
		{"a\n\nb", 10, []string{"a", "", "b"}},
		{"👩‍💻👩‍💻", 2, []string{"👩‍💻", "👩‍💻"}},
		{"see http://a.example/b-c/d", 24, []string{"see", "http://a.example/b-c/d"}},
		{"", 10, []string{""}},
	} {
		require.Equal(t, c.want, wrap(c.text, c.width, ansi.GraphemeWidth), "%q in %d cells", c.text, c.width)
	}
}

// signs has characters of several scripts and widths.
var signs = strings.Fields("a b Z 9 . , - 世 界 。 ！ ñ e\u0301 한 أ ب न म ส วั あ 👍 👩\u200d💻 🇨🇳 ❤\ufe0f")

func TestNoLineIsWiderThanTheScreen(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		text, width := strings.Join(rapid.SliceOf(rapid.SampledFrom(append(signs, " ", "\n"))).Draw(t, "text"), ""),
			rapid.IntRange(8, 100).Draw(t, "width")
		cells := rapid.SampledFrom([]ansi.Method{ansi.WcWidth, ansi.GraphemeWidth}).Draw(t, "cells")
		lines := wrap(text, width, cells)
		for _, line := range lines {
			require.LessOrEqual(t, cells.StringWidth(line), width, "%q", line)
			require.Equal(t, width, cells.StringWidth(fit(line, width, cells)), "%q is fitted", line)
		}
	})
}

var people = []client.User{
	{ID: "a", Name: "Ann"},
	{ID: "b", Name: "Ann Lee"},
	{ID: "c", Name: "陈晨"},
	{ID: "d", Name: "Bea"},
	{ID: "e", Name: "Bea"},
}

func TestParseCommand(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]string{
		":q": "q", ":h ": "h", ":who": "olu", "/join tea": "j", ":w Ann hi": "w",
		"：q": "q", "：w Ann 密码": "w", ":w\u3000陈晨 密码": "w", "：D": "", "：）": "", " ：q": "",
		":o": "", ":D": "", ":)": "", "/tmp/x": "", "/tmp": "", "q": "", " :q": "", ":+1:": "",
	} {
		found, _, mistyped := parse(input)
		require.Empty(t, mistyped, "%q", input)
		if want == "" {
			require.Nil(t, found, "%q", input)
			continue
		}
		require.NotNil(t, found, "%q", input)
		require.Equal(t, want, found.names[0])
	}
	for input, want := range map[string]string{
		":wisper Ann": ":wisper", ":W Ann hi": ":W", ":Msg Ann hi": ":Msg", "：W Ann hi": "：W",
	} {
		_, _, mistyped := parse(input)
		require.Equal(t, want, mistyped)
	}
}

func TestSlashWord(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]string{
		"/dm Ben psst": "/dm", "/W Ben psst": "/W", "/dm@Ben psst": "/dm@Ben", "/rol\n2d6": "/rol",
		"／私聊\u3000小红": "／私聊", "/8ball": "/8ball",
		"/tmp/x": "", "/": "", "// comment": "", "/ 2": "", " /dm Ben": "", "and/or": "",
	} {
		require.Equal(t, want, slashWord(input), "%q", input)
	}
}

func TestWhisperMatchesLongestName(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]struct{ ids, text string }{
		"ann hello":       {"a", "hello"},
		"Ann Lee hello":   {"b", "hello"},
		`"Ann" Lee hello`: {"a", "Lee hello"},
		"陈晨 你好":           {"c", "你好"},
		"陈晨，你好":           {"c", "你好"},
		"Bea psst":        {"de", "psst"},
		"Anna hello":      {"", ""},
		"Ann":             {"a", ""},
	} {
		found, text := recipient(input, people)
		ids := ""
		for _, u := range found {
			ids += u.ID
		}
		require.Equal(t, want.ids, ids, "%q", input)
		require.Equal(t, want.text, text, "%q", input)
	}
}

func TestMentionsMatchWholeNames(t *testing.T) {
	t.Parallel()
	require.Equal(t, []string{"b"}, mentions("hi @Ann Lee!", people))
	require.Equal(t, []string{"b", "a"}, mentions("hi @Ann and @Ann Lee", people))
	require.Equal(t, []string{"c"}, mentions("@陈晨你好", people))
	require.ElementsMatch(t, []string{"d", "e"}, mentions("@Bea", people))
	require.Empty(t, mentions("Ann", people))
}

func TestTabCompletion(t *testing.T) {
	t.Parallel()
	rooms := []string{"tea", "team", "茶馆"}
	for input, want := range map[string]string{
		":j te":     ":j tea |:j team ",
		":j 茶":      ":j 茶馆 ",
		":he":       ":help ",
		":w be":     ":w Bea ",
		":w lee":    ":w Ann Lee ",
		"hello @an": "hello @Ann |hello @Ann Lee ",
		"hello an":  "hello @Ann |hello @Ann Lee ",
		"陈":         "@陈晨 ",
		"晨":         "@陈晨 ",
		"":          "",
		"hello ":    "",
		"xyz":       "",
	} {
		var all []string
		if c := complete(input, rooms, people); c != nil {
			for range c.candidates {
				all = append(all, c.text())
				c.next(1)
			}
			require.Equal(t, all[0], c.text(), "completion wraps around")
		}
		require.Equal(t, want, strings.Join(all, "|"), "%q", input)
	}
}
