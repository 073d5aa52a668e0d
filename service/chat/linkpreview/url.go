package linkpreview

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	urlPrefix = regexp.MustCompile(`(?i)https?://|www\.`)
	hostName  = regexp.MustCompile(`(?i)^(?:\[[\da-f:.]+\]|[\p{L}\p{M}\p{N}._-]+)`)
	port      = regexp.MustCompile(`^:\d{1,5}`)
	// user matches userinfo before a host, which can itself look like a host.
	user = regexp.MustCompile(`^[\w.~%!$&'*+;=:-]{0,200}@`)
)

// Find returns the first URL in text, or "". The scheme defaults to https.
//
// web/app/src/text/linkify.ts applies the same rules to rendered links. Both are tested against testdata/links.json.
func Find(text string) string {
	found := find(text)
	if len(found) > maxURLLength {
		return ""
	}
	if len(found) > 3 && strings.EqualFold(found[:3], "www") {
		return "https://" + found
	}
	return found
}

// find returns the first URL verbatim.
func find(text string) string {
	for _, at := range urlPrefix.FindAllStringIndex(text, -1) {
		before, _ := utf8.DecodeLastRuneInString(text[:at[0]])
		if address := text[at[0]:]; !continuesWord(before, at[1]-at[0]) {
			if end := urlEnd(address, at[1]-at[0], before); end > 0 {
				return address[:end]
			}
		}
	}
	return ""
}

// continuesWord reports whether a URL prefix is part of the preceding word.
func continuesWord(before rune, prefix int) bool {
	if before < utf8.RuneSelf && (unicode.IsLetter(before) || unicode.IsDigit(before)) {
		return true
	}
	return prefix == len("www.") && strings.ContainsRune(".@/:-", before)
}

// urlEnd returns the length of the URL at the start of text, or 0. prefix is the length of its scheme or of "www.".
func urlEnd(text string, prefix int, before rune) int {
	bare := prefix == len("www.")
	if bare {
		prefix = 0
	}
	host := hostAt(text[prefix:])
	end := prefix + len(host)
	if host == "" || bare && strings.Count(host, ".") < 2 || user.MatchString(text[end:]) {
		return 0
	}
	if found := port.FindString(text[end:]); found != "" && !startsWithDigit(text[end+len(found):]) {
		end += len(found)
	}
	if end < len(text) && strings.IndexByte("/?#", text[end]) >= 0 {
		end += len(pathAt(text[end:], before))
	}
	return end
}

func startsWithDigit(text string) bool {
	return text != "" && text[0] >= '0' && text[0] <= '9'
}

// hostAt returns the host at the start of text. A last label that starts in ASCII ends at the first non-ASCII
// character.
func hostAt(text string) string {
	host := strings.TrimRight(hostName.FindString(text), "._-")
	last := strings.LastIndexByte(host, '.') + 1
	foreign := strings.IndexFunc(host[last:], func(r rune) bool { return r >= utf8.RuneSelf })
	if foreign > 0 {
		return host[:last+foreign]
	}
	return host
}

// pathAt returns the path at the start of text. It ends at quotes, non-ASCII symbols and punctuation, or an unmatched
// closing bracket. Apostrophes and similar marks inside a word are kept.
func pathAt(text string, before rune) string {
	var open []rune
	end := len(text)
scan:
	for at, r := range text {
		next, _ := utf8.DecodeRuneInString(text[at+utf8.RuneLen(r):])
		joins := strings.ContainsRune("'’·–", r) && (unicode.IsLetter(next) || unicode.IsNumber(next)) && !isClosing(r, before)
		switch {
		case unicode.IsSpace(r), unicode.IsControl(r), strings.ContainsRune("<>\"`\\", r),
			!joins && (r == '\'' || r >= utf8.RuneSelf && (unicode.IsPunct(r) || unicode.IsSymbol(r))):
			end = at
			break scan
		case strings.ContainsRune("([{", r):
			open = append(open, r)
		case strings.ContainsRune(")]}", r):
			if len(open) == 0 || open[len(open)-1] != opening(r) {
				end = at
				break scan
			}
			open = open[:len(open)-1]
		}
	}
	path := strings.TrimRight(text[:end], ".,;:!?*~'|([{")
	if before == '_' { // _emphasis_ around the URL
		path = strings.TrimRight(path, "_")
	}
	return path
}

func opening(bracket rune) rune {
	return map[rune]rune{')': '(', ']': '[', '}': '{'}[bracket]
}

func isClosing(mark, before rune) bool {
	return mark == '\'' && before == '\'' || mark == '’' && before == '‘'
}
