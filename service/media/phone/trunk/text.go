package trunk

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// messageText is a message that is only split into lines, for the uses that must cope with malformed ones.
type messageText struct {
	start   string
	headers []string // unfolded
	body    string
}

func splitText(message []byte) (t messageText) {
	t.start, t.body, _ = strings.Cut(strings.TrimLeft(string(message), "\r\n"), "\n")
	t.start = strings.TrimSpace(t.start)
	for t.body != "" {
		var line string
		line, t.body, _ = strings.Cut(t.body, "\n")
		switch line = strings.TrimSuffix(line, "\r"); {
		case line == "":
			return t
		case len(t.headers) > 0 && (line[0] == ' ' || line[0] == '\t'):
			t.headers[len(t.headers)-1] += " " + strings.TrimSpace(line)
		default:
			t.headers = append(t.headers, line)
		}
	}
	return t
}

// spacedSeparator matches a quoted string or a header's name, which stay as they are, or else a separator with the
// white space that RFC 3261, section 25.1, allows around it. That includes a folded line.
var spacedSeparator = regexp.MustCompile(
	`("(?:[^"\\\r\n]|\\.)*")|(\r\n[\w.-]+[ \t]*:[ \t]*)|(?:(?:\r\n)?[ \t])*([;,=/:])(?:(?:\r\n)?[ \t])*`)

// normalize removes white space around the separators in a message's header values, which the library takes for a part
// of the value or fails on silently. The result is never longer.
func normalize(message []byte) []byte {
	start, end := bytes.Index(message, []byte("\r\n")), bytes.Index(message, []byte("\r\n\r\n"))
	if end < 0 {
		return message
	}
	return slices.Concat(
		message[:start],
		spacedSeparator.ReplaceAll(message[start:end], []byte("$1$2$3")),
		message[end:],
	)
}

// values returns the values of a header, also from its compact form.
func (t messageText) values(name string) (values []string) {
	for _, line := range t.headers {
		if key, value, _ := strings.Cut(line, ":"); strings.EqualFold(longName(key), name) {
			values = append(values, strings.TrimSpace(value))
		}
	}
	return values
}

// longName returns a header's name in lower case, and not in its compact form (RFC 3261, section 7.3.3).
func longName(name string) string {
	if name = strings.ToLower(strings.TrimSpace(name)); len(name) != 1 {
		return name
	}
	return cmp.Or(map[string]string{
		"v": "via", "f": "from", "t": "to", "i": "call-id", "m": "contact", "l": "content-length", "c": "content-type",
		"k": "supported", "x": "session-expires", "o": "event", "u": "allow-events", "r": "refer-to",
		"b": "referred-by",
	}[name], name)
}

// isToken reports whether text looks like the name of a method or header.
func isToken(text string) bool {
	return text != "" && strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789-_.") == ""
}

// printable replaces control characters and invalid UTF-8.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case !unicode.IsPrint(r):
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
