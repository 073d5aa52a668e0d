// Package tokenizer splits text in any language into tokens for full-text search. It does no I/O. The database indexes
// the tokens, and its candidates are verified against the original text.
//
// Chinese, Japanese, Korean and other scripts without word spacing are indexed as overlapping bigrams: 上海市 yields 上海,
// 海市 and 市.
package tokenizer

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// maxWord is the number of significant characters in a word.
const maxWord = 32

// unit is a word, a symbol, or one character of a script without spaces.
type unit struct {
	text   string
	paired bool // forms bigrams with its neighbors
	joined bool // directly follows another such character
}

// Tokens returns a text's distinct tokens in order of appearance. Their only ASCII characters are lowercase letters and
// digits.
func Tokens(text string) []string {
	units := split(fold(text))
	tokens := make([]string, 0, len(units))
	known := make(map[string]bool, len(units))
	for i, u := range units {
		token := u.text
		if i+1 < len(units) && units[i+1].joined {
			token += units[i+1].text
		}
		if !known[token] {
			known[token] = true
			tokens = append(tokens, token)
		}
	}
	return tokens
}

// transliterations folds letters that Unicode does not decompose to their usual substitutes.
var transliterations = map[rune]string{
	// Persian and Arabic keyboards use different code points for the same letters.
	'ي': persianYeh, 'ى': persianYeh, 'ك': persianKeheh,
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ı': "i", 'ς': "σ",
}

const (
	persianYeh   = "ی"
	persianKeheh = "ک"
)

// legacyForms returns a token's forms from before Persian and Arabic letters were unified.
func legacyForms(token string) (forms []string) {
	if !strings.Contains(token, persianYeh) && !strings.Contains(token, persianKeheh) {
		return nil
	}
	arabic := strings.NewReplacer(persianYeh, "ي", persianKeheh, "ك").Replace(token)
	forms = append(forms, arabic)
	if rest, ends := strings.CutSuffix(arabic, "ي"); ends {
		forms = append(forms, rest+"ى")
	}
	return forms
}

// punctuation normalizes typographic apostrophes and dashes.
var punctuation = strings.NewReplacer("’", "'", "‘", "'", "–", "-", "—", "-", "‑", "-")

// normalize prepares text for phrase matching: folded, with single spaces.
func normalize(text string) string {
	return strings.Join(strings.Fields(punctuation.Replace(fold(text))), " ")
}

// fold removes differences in case, diacritics and width.
func fold(text string) string {
	if isASCII(text) {
		return strings.ToLower(text)
	}
	var folded strings.Builder
	folded.Grow(len(text))
	for _, r := range norm.NFKD.String(text) {
		r = unicode.ToLower(r)
		if sub, ok := transliterations[r]; ok {
			folded.WriteString(sub)
		} else if !isDiacritic(r) {
			folded.WriteRune(r)
		}
	}
	return norm.NFKC.String(folded.String())
}

func isASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// isDiacritic reports whether r is an optional mark: an accent, or a Hebrew or Arabic vowel point. In other scripts
// marks are significant.
func isDiacritic(r rune) bool {
	return r >= 0x300 && r <= 0x36f || r >= 0x591 && r <= 0x5c7 && unicode.Is(unicode.Mn, r) ||
		r >= 0x64b && r <= 0x65f || r == 0x670
}

// spaceless lists the scripts without word spacing, and Korean, which attaches particles to words.
var spaceless = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Bopomofo, unicode.Thai, unicode.Lao,
	unicode.Khmer,
	unicode.Myanmar, unicode.Tibetan,
}

func isSpaceless(r rune) bool {
	return r >= firstSpaceless && (r == longVowel || unicode.In(r, spaceless...))
}

const (
	firstSpaceless = 0xe00 // Thai
	longVowel      = 'ー'   // Katakana, although not in that Unicode script
)

// split returns the units of a folded text.
func split(text string) []unit {
	var units []unit
	begin, end, length := -1, 0, 0 // the current word's offsets and rune count
	finish := func() {
		if begin >= 0 {
			units = append(units, unit{text: text[begin:end]})
		}
		begin, length = -1, 0
	}
	joined := false
	for i, r := range text {
		letter := unicode.IsLetter(r) || unicode.IsNumber(r)
		switch {
		case isSpaceless(r) && (letter || unicode.IsMark(r)):
			finish()
			units = append(units, unit{text: string(r), paired: true, joined: joined})
			joined = true
			continue
		case letter || begin >= 0 && unicode.IsMark(r):
			if begin < 0 {
				begin = i
			}
			if length++; length <= maxWord {
				end = i + utf8.RuneLen(r)
			}
		case unicode.IsMark(r): // no base letter, as after emoji
			continue
		default:
			finish()
			switch {
			case r == '$': // tokens contain no ASCII punctuation
				units = append(units, unit{text: "＄"})
			case unicode.In(r, unicode.So, unicode.Sc) && r != utf8.RuneError: // emoji and currencies
				units = append(units, unit{text: string(r)})
			}
		}
		joined = false
	}
	finish()
	return units
}
