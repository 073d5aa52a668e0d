package linkpreview

import (
	"io"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/charset"
)

// Length limits of the metadata, in characters.
const (
	maxTitle = 200
	maxText  = 300
	maxSite  = 60
)

// page is the metadata in an HTML head.
type page struct {
	title, text, site string
	image             string // unresolved URL
}

// parseHead parses a document's head, detecting the charset from the BOM, media type or content. On error it returns
// what was parsed so far.
func parseHead(document io.Reader, mediaType string) page {
	in, err := charset.NewReader(document, mediaType)
	if err != nil {
		return page{}
	}
	found := make(map[string]string)
	tokens := html.NewTokenizer(in)
	for {
		switch tokens.Next() {
		case html.ErrorToken:
			return choose(found)
		case html.StartTagToken, html.SelfClosingTagToken:
			token := tokens.Token()
			switch token.Data {
			case "body":
				return choose(found)
			case "title":
				if _, known := found["title"]; !known && tokens.Next() == html.TextToken {
					found["title"] = tokens.Token().Data
				}
			case "meta":
				name, content := meta(token)
				if _, known := found[name]; !known {
					found[name] = content
				}
			}
		default:
		}
	}
}

// meta returns the name and content of a <meta> tag. Open Graph uses property instead of name.
func meta(token html.Token) (name, content string) {
	for _, a := range token.Attr {
		switch a.Key {
		case "property", "name":
			name = strings.ToLower(a.Val)
		case "content":
			content = a.Val
		}
	}
	return name, content
}

// choose picks the preferred source for each field.
func choose(found map[string]string) page {
	first := func(limit int, names ...string) string {
		for _, name := range names {
			if text := sanitize(found[name], limit); text != "" {
				return text
			}
		}
		return ""
	}
	return page{
		title: first(maxTitle, "og:title", "twitter:title", "title"),
		text:  first(maxText, "og:description", "twitter:description", "description"),
		site:  first(maxSite, "og:site_name"),
		image: first(maxURLLength, "og:image:secure_url", "og:image", "twitter:image"),
	}
}

// sanitize returns a single line of at most limit characters, without control or bidi override characters.
func sanitize(text string, limit int) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case unicode.IsControl(r), r == utf8.RuneError, r >= '\u202a' && r <= '\u202e', r >= '\u2066' && r <= '\u2069':
			return -1
		}
		return r
	}, text)
	text = strings.Join(strings.Fields(text), " ")
	if utf8.RuneCountInString(text) <= limit {
		return text
	}
	return strings.TrimSpace(string([]rune(text)[:limit-1])) + "…"
}

// resolve returns the absolute image URL, or nil unless it is HTTP(S).
func resolve(from *url.URL, picture string) *url.URL {
	if picture == "" {
		return nil
	}
	at, err := from.Parse(picture)
	if err != nil || at.Scheme != "http" && at.Scheme != "https" {
		return nil
	}
	return at
}
