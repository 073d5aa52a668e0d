package identity

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"hubbub/api/wire"
	"hubbub/internal/keylink"
)

// maxName limits display names, room names and user IDs, in code points.
const maxName = 64

// CheckIdentifier validates a room name or user ID. field names it in the error.
func CheckIdentifier(field, s string) *wire.Error {
	if n := utf8.RuneCountInString(s); n < 1 || n > maxName {
		return wire.Invalid("%s has %d characters, must be 1 to %d", field, n, maxName)
	}
	for _, r := range s {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) && !strings.ContainsRune("-_.:", r) {
			return wire.Invalid("%s contains %q, only letters, digits and -_.: are allowed", field, r)
		}
	}
	// A client that makes a pasted link into a room name would put its key in room lists and logs.
	if field == "room" && strings.HasPrefix(s, "http") && keylink.Contains(s) {
		return wire.Invalid("room holds the key of an end-to-end encrypted room; open the link instead")
	}
	return nil
}

// CheckName validates a display name.
func CheckName(s string) *wire.Error { return CheckTitle("name", s) }

// CheckTitle validates a display name or room title. Control characters are rejected because they could break the
// roster's layout or reverse adjacent text, and invisible ones because they allow impersonation.
func CheckTitle(field, s string) *wire.Error {
	if n := utf8.RuneCountInString(s); n < 1 || n > maxName {
		return wire.Invalid("%s has %d characters, must be 1 to %d", field, n, maxName)
	}
	visible := false
	var prev rune
	for _, r := range s {
		if IsHidden(r, prev) {
			return wire.Invalid("%s contains the invisible character %U", field, r)
		}
		visible = visible || isVisible(r)
		prev = r
	}
	if !visible {
		return wire.Invalid("%s has no visible character", field)
	}
	return nil
}

// CleanName returns a valid display name for one from another system, whose user cannot correct it here. A valid name
// is unchanged. The result is "" if nothing visible is left.
func CleanName(name string) string {
	if CheckName(name) == nil {
		return name
	}
	var kept []rune
	var prev rune
	for _, r := range name {
		if unicode.IsSpace(r) {
			r = ' '
		}
		if !IsHidden(r, prev) && len(kept) < maxName && (r != ' ' || prev != ' ' && prev != 0) {
			kept, prev = append(kept, r), r
		}
	}
	if name = strings.TrimSpace(string(kept)); CheckName(name) != nil {
		return ""
	}
	return name
}

// NameKey returns what identifies a name that must be unique. Case, white space, invisible characters and equivalent
// encodings do not count.
func NameKey(name string) string {
	visible := strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) &&
			!isTag(r) {
			return -1
		}
		return r
	}, name)
	// The result of cases.Fold need not be normalized.
	folded := norm.NFKC.String(cases.Fold().String(norm.NFKD.String(visible)))
	return strings.Join(strings.Fields(folded), " ")
}

// Code points with special handling in names.
const (
	zeroWidthNonJoiner = '\u200c' // used in Persian and Indic scripts
	zeroWidthJoiner    = '\u200d' // also joins emoji
	blackFlag          = '\U0001f3f4'
)

// IsHidden reports whether r is a control or invisible character. prev is the preceding character.
func IsHidden(r, prev rune) bool {
	switch {
	case r == zeroWidthNonJoiner || r == zeroWidthJoiner:
		return false
	case isTag(r):
		return prev != blackFlag && !isTag(prev) // subdivision flags, such as Scotland's (UTS 51, section 1.4.9)
	case unicode.Is(unicode.Prepended_Concatenation_Mark, r):
		return false // Arabic signs that are visible despite category Cf
	}
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp)
}

func isTag(r rune) bool { return r >= 0xe0020 && r <= 0xe007f }

// isVisible reports whether r has a glyph. The Hangul fillers and the blank Braille pattern do not.
func isVisible(r rune) bool {
	return unicode.In(r, unicode.L, unicode.N, unicode.P, unicode.S) &&
		!unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r) && r != '\u2800'
}
