package keylink

import (
	"encoding/base64"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxDepth is how many nested encodings are undone.
const maxDepth = 8

// decoded is text without what mail programs, chat apps and keyboards do to a link, and without white space.
type decoded struct {
	text         string
	starts, ends []int        // for each byte, its range in the original text
	gaps         map[int]bool // the indexes that followed white space
}

// A rule replaces the matches of a pattern. It is skipped unless the text contains trigger, or for an empty trigger
// anything but ASCII.
type rule struct {
	trigger string
	pattern *regexp.Regexp
	replace func(match []string) string
}

var entities = map[string]string{
	"amp": "&", "num": "#", "equals": "=", "sol": "/", "quest": "?", "percnt": "%", "colon": ":", "lowbar": "_",
	"hyphen": "-", "lt": "<", "gt": ">", "quot": `"`, "nbsp": " ", "shy": "",
}

// punctuation is what Chinese keyboards and automatic typography make of ASCII punctuation.
var punctuation = map[string]string{"。": ".", "、": "/", "——": "_", "—": "--", "‐": "-", "‑": "-", "–": "-"}

var rules = []rule{
	{"", regexp.MustCompile(`\p{Cf}`), func([]string) string { return "" }},
	{"<wbr", regexp.MustCompile(`<wbr ?/?>`), func([]string) string { return "" }},
	// A soft line break of quoted-printable (RFC 2045, section 6.7), unless its "=" is that of "k=".
	{"\n", regexp.MustCompile(`([#?&][kK])?=\r?\n(=3D)?`), func(m []string) string {
		if m[1] != "" && m[2] == "" {
			return m[0]
		}
		return m[1] + m[2]
	}},
	// Mail programs indent and quote the lines that they wrap.
	{"\n", regexp.MustCompile(`\r?\n[ \t>]*`), func([]string) string { return " " }},
	{"", regexp.MustCompile(`[！-／：-＠［-｀｛-～]`), narrow}, //nolint:gocritic // full-width punctuation
	{"", regexp.MustCompile(`——|[。、—‐‑–]`), func(m []string) string { return punctuation[m[0]] }},
	{"%", regexp.MustCompile(`(?i)% ?([0-7]) ?([\da-f])`), func(m []string) string { return character(m[1]+m[2], 16) }},
	{
		"%",
		regexp.MustCompile(
			`(?i)%[cd][\da-f]%[89ab][\da-f]|%e[\da-f](?:%[89ab][\da-f]){2}|%f[0-4](?:%[89ab][\da-f]){3}`,
		),
		percentDecoded,
	},
	{"&#", regexp.MustCompile(`&#(\d{1,7});`), func(m []string) string { return character(m[1], 10) }},
	{"&#", regexp.MustCompile(`(?i)&#x([\da-f]{1,6});`), func(m []string) string { return character(m[1], 16) }},
	{`\`, regexp.MustCompile(`(?i)\\u([\da-f]{4})`), func(m []string) string { return character(m[1], 16) }},
	{`\x`, regexp.MustCompile(`(?i)\\x([2-7][\da-f])`), func(m []string) string { return character(m[1], 16) }},
	// Click trackers, MIME's encoded words (RFC 2047) and wikis write "-", "=" or "." for "%".
	{"-2Fr", regexp.MustCompile(`-2Fr-2F([\w.-]+?)-23k-3D`), func(m []string) string { return "/r/" + m[1] + "#k=" }},
	{"23", regexp.MustCompile(`(?i)[=.]23k[=.]3D`), func([]string) string { return "#k=" }},
	{"=5F", regexp.MustCompile(`([^kK])=5F`), func(m []string) string { return m[1] + "_" }},
	{"&", regexp.MustCompile(`&([a-z]{2,6});`), func(m []string) string {
		if text, ok := entities[m[1]]; ok {
			return text
		}
		return m[0]
	}},
	// Escapes of Markdown, JSON and shells.
	{`\`, regexp.MustCompile(`\\([-_#=/&?.])`), func(m []string) string { return m[1] }},
	// Trackers that carry their target in JSON in base64, where "eyJ" is `{"`. An access token stays as it is.
	{"eyJ", regexp.MustCompile(`eyJ[\w-]{20,}`), func(m []string) string {
		if text := base64Decoded(m); encodedFragment.MatchString(text) {
			return text
		}
		return m[0]
	}},
	// Redirects that carry their target in base64, where "aHR0c" is "http".
	{"aHR0c", regexp.MustCompile(`aHR0c[\w-]{20,}`), base64Decoded},
}

var (
	encodedFragment = regexp.MustCompile(`(?i)(?:#|%23)k`)
	wideLetters     = rule{"", regexp.MustCompile(`[０-９Ａ-Ｚａ-ｚ]`), narrow} //nolint:gocritic // valid ranges
	// Version 2 of Proofpoint URL Defense writes "-" for "%" and "_" for "/" (Proofpoint's URLDefenseDecode.py).
	proofpoint       = regexp.MustCompile(`https?-3A__[\w.-]+`)
	proofpointEscape = strings.NewReplacer("-", "%", "_", "/")
)

// decode undoes the encodings. Full-width letters and digits are valid in room names, so keepWide can exempt them.
func decode(original string, keepWide bool) decoded {
	d := decoded{text: original, starts: make([]int, len(original)), ends: make([]int, len(original))}
	for i := range len(original) {
		d.starts[i], d.ends[i] = i, i+1
	}
	for range maxDepth {
		before := d.text
		for _, r := range rules {
			d = d.apply(r)
		}
		if !keepWide {
			d = d.apply(wideLetters)
		}
		if strings.Contains(d.text, "-3A__") {
			d.text = proofpoint.ReplaceAllStringFunc(d.text, proofpointEscape.Replace)
		}
		if d.text == before {
			break
		}
	}
	return d.withoutSpace()
}

func (d decoded) apply(r rule) decoded {
	if !strings.Contains(d.text, r.trigger) || (r.trigger == "" && isASCII(d.text)) {
		return d
	}
	var (
		to   decoded
		text strings.Builder
		at   int
	)
	keep := func(end int) {
		text.WriteString(d.text[at:end])
		to.starts, to.ends = append(to.starts, d.starts[at:end]...), append(to.ends, d.ends[at:end]...)
	}
	for _, span := range r.pattern.FindAllStringSubmatchIndex(d.text, -1) {
		match := make([]string, len(span)/2)
		for i := range match {
			if span[2*i] >= 0 {
				match[i] = d.text[span[2*i]:span[2*i+1]]
			}
		}
		replacement := r.replace(match)
		if replacement == match[0] {
			continue
		}
		keep(span[0])
		at = span[1]
		text.WriteString(replacement)
		for range len(replacement) {
			to.starts, to.ends = append(to.starts, d.starts[span[0]]), append(to.ends, d.ends[at-1])
		}
	}
	if at == 0 {
		return d
	}
	keep(len(d.text))
	to.text = text.String()
	return to
}

// withoutSpace reuses the slices of d.
func (d decoded) withoutSpace() decoded {
	to := decoded{starts: d.starts[:0], ends: d.ends[:0], gaps: make(map[int]bool)}
	var text strings.Builder
	for at := 0; at < len(d.text); {
		r, size := utf8.DecodeRuneInString(d.text[at:])
		if unicode.IsSpace(r) {
			to.gaps[text.Len()] = true
		} else {
			text.WriteString(d.text[at : at+size])
			to.starts, to.ends = append(to.starts, d.starts[at:at+size]...), append(to.ends, d.ends[at:at+size]...)
		}
		at += size
	}
	to.text = text.String()
	return to
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf })
}

func narrow(match []string) string {
	const offset = '！' - '!'
	wide, _ := utf8.DecodeRuneInString(match[0])
	return string(wide - offset)
}

func character(digits string, base int) string {
	code, err := strconv.ParseInt(digits, base, 32)
	if err != nil || code > unicode.MaxRune {
		return ""
	}
	return string(rune(code))
}

func percentDecoded(match []string) string {
	if text, err := url.PathUnescape(match[0]); err == nil && utf8.ValidString(text) {
		return text
	}
	return match[0]
}

func base64Decoded(match []string) string {
	encoded := match[0]
	if len(encoded)%4 == 1 {
		encoded = encoded[:len(encoded)-1]
	}
	data, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || strings.ContainsFunc(string(data), func(r rune) bool { return r < ' ' || r > '~' }) {
		return match[0]
	}
	return string(data)
}
