package linkpreview

import (
	"net/url"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
)

func TestParseHead(t *testing.T) {
	t.Parallel()
	gb18030, err := simplifiedchinese.GB18030.NewEncoder().String(`<head><title>你好，世界</title>`)
	require.NoError(t, err)
	shiftJIS, err := japanese.ShiftJIS.NewEncoder().String(`<head><meta charset="shift_jis"><title>日本語</title>`)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		document, mediaType string
		want                page
	}{
		"Open Graph": {
			`<head><title>worse</title><meta property="og:title" content="Tea &amp; cake"><meta property="og:description" content=" a
			b "><meta property="og:site_name" content="Teahouse"><meta property="og:image" content="/tea.png"></head>`,
			"text/html", page{"Tea & cake", "a b", "Teahouse", "/tea.png"},
		},
		"only a title":            {"<title>\n Tea \u202e\x07</title>", "text/html", page{title: "Tea"}},
		"charset by header":       {gb18030, "text/html; charset=gb18030", page{title: "你好，世界"}},
		"charset in the document": {shiftJIS, "text/html", page{title: "日本語"}},
		"not in the head":         {`<head></head><body><title>no</title><meta property="og:title" content="no">`, "text/html", page{}},
		"truncated":               {`<title>Tea</title><meta property="og:ti`, "text/html", page{title: "Tea"}},
		"the first counts":        {`<title>a</title><title>b</title>`, "text/html", page{title: "a"}},
		"empty title":             {`<title></title>`, "text/html", page{}},
		"long":                    {"<title>" + strings.Repeat("茶", 500) + "</title>", "text/html; charset=utf-8", page{title: strings.Repeat("茶", maxTitle-1) + "…"}},
	} {
		require.Equal(t, c.want, parseHead(strings.NewReader(c.document), c.mediaType), name)
	}
}

func FuzzPage(f *testing.F) {
	f.Add([]byte(`<title>Tea</title><meta property="og:image" content="//a/b">`), "text/html; charset=gbk")
	f.Add([]byte("\xfe\xff\x00<\x00t"), "text/html")
	f.Add([]byte("<title><svg></title"), "")
	from := &url.URL{Scheme: "https", Host: "a.example"}
	f.Fuzz(func(t *testing.T, document []byte, mediaType string) {
		p := parseHead(strings.NewReader(string(document)), mediaType)
		for _, text := range []string{p.title, p.text, p.site, p.image} {
			require.True(
				t,
				utf8.ValidString(text) && utf8.RuneCountInString(text) <= maxURLLength &&
					!strings.ContainsFunc(text, unicode.IsControl),
				"%q",
				text,
			)
		}
		at := resolve(from, p.image)
		require.True(t, at == nil || at.Scheme == "http" || at.Scheme == "https", "the image is at %s", at)
	})
}
