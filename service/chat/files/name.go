package files

import (
	"mime"
	"net/url"
	"path"
	"strings"
	"unicode/utf8"

	"hubbub/api/identity"
)

// MaxName is the file systems' name limit, in bytes.
const MaxName = 255

// cleanName strips directories and control or invisible characters. Browsers and systems handle their own reserved
// characters.
func cleanName(name string) string {
	name = strings.ToValidUTF8(name, "_")
	name = name[strings.LastIndexAny(name, `/\`)+1:]
	var before rune
	name = strings.TrimSpace(strings.Map(func(r rune) rune {
		hidden := identity.IsHidden(r, before)
		if before = r; hidden {
			return -1
		}
		return r
	}, name))
	if strings.Trim(name, ".") == "" {
		return "file"
	}
	return FitName(name, MaxName)
}

// FitName shortens a name to limit bytes by eliding its middle, because the parts of a series differ at the end.
func FitName(name string, limit int) string {
	const gap = "…"
	if len(name) <= limit {
		return name
	}
	end := min(len(path.Ext(name)), 16) + limit/4
	from, to := limit-end-len(gap), len(name)-end
	for !utf8.RuneStart(name[from]) {
		from--
	}
	for !utf8.RuneStart(name[to]) {
		to++
	}
	return name[:from] + gap + name[to:]
}

// disposition returns a Content-Disposition header. Unusual names use RFC 8187 encoding, because browsers disagree on
// names like "50%20off" in the plain form (RFC 6266, appendix D).
func disposition(kind, name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return r > '~' || strings.ContainsRune(`%"\`, r) }) {
		return kind + "; filename*=UTF-8''" + strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
	}
	return mime.FormatMediaType(kind, map[string]string{"filename": name})
}
