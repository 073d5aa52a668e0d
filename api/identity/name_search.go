package identity

import (
	"strings"
	"unicode"
)

// NameSeparators may stand between the parts of a Chinese, Japanese or Korean name. A search ignores them.
const NameSeparators = " \u3000·・"

// IsUnspaced reports whether text has Chinese, Japanese or Korean characters. The parts of such a name need no space
// between them, so a search must match anywhere in it. The web app has the same rule in name-search.ts.
func IsUnspaced(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool {
		return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul)
	})
}

// WithoutSeparators removes [NameSeparators].
func WithoutSeparators(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(NameSeparators, r) {
			return -1
		}
		return r
	}, name)
}

// MatchesUnspaced reports whether name is a Chinese, Japanese or Korean one, and typed is any part of it. Both must
// have the same normalization.
func MatchesUnspaced(name, typed string) bool {
	part := WithoutSeparators(typed)
	return part != "" && IsUnspaced(name) && strings.Contains(WithoutSeparators(name), part)
}
