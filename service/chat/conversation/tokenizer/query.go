package tokenizer

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// minPrefix is the minimum length, in characters, for prefix matching.
	minPrefix = 3
	// maxTokens limits a query's cost in the database.
	maxTokens = 16
)

// Query is a parsed search query. The zero value matches every text.
type Query struct{ terms []term }

// term is a word or phrase that must match.
type term struct {
	units  []unit
	prefix bool // the last unit matches as a prefix
	// phrase must match literally, ignoring case, accents and white space. It is empty for a word.
	phrase string
}

// Token is an index token, or token prefix, that matching texts contain.
type Token struct {
	Text   string
	Prefix bool
	// Legacy holds the forms that earlier releases indexed.
	Legacy []string
}

// quotes normalizes typographic quotation marks.
var quotes = strings.NewReplacer("“", `"`, "”", `"`, "„", `"`, "«", `"`, "»", `"`)

// Parse parses a query. All words must match, in any order. Quoted text matches as a phrase, and so do numbers with
// punctuation, such as 1.2.3.
func Parse(query string) Query {
	var q Query
	parts := strings.Split(quotes.Replace(query), `"`)
	for i, part := range parts {
		if i%2 == 1 && i < len(parts)-1 {
			q.addPhrase(part)
			continue
		}
		for field := range strings.FieldsSeq(part) {
			if isNumber(field) {
				q.addPhrase(field)
				continue
			}
			q.addWords(field)
		}
	}
	return q
}

// isNumber reports whether field is digits with punctuation: a version, date, time or address.
func isNumber(field string) bool {
	punctuated := false
	for i, r := range field {
		digit := r >= '0' && r <= '9'
		if i == 0 && !digit || unicode.IsLetter(r) {
			return false
		}
		punctuated = punctuated || !digit
	}
	return punctuated
}

func (q *Query) addPhrase(text string) {
	phrase := normalize(text)
	if units := split(phrase); phrase != "" {
		q.terms = append(q.terms, term{units: units, phrase: phrase})
	}
}

func (q *Query) addWords(text string) {
	for units := split(fold(text)); len(units) > 0; {
		n := 1
		for n < len(units) && units[n].joined {
			n++
		}
		long := !units[0].paired && utf8.RuneCountInString(units[0].text) >= minPrefix
		q.terms = append(q.terms, term{units: units[:n], prefix: long})
		units = units[n:]
	}
}

// Tokens returns tokens that every matching text contains. Other texts may too, so candidates must be confirmed with
// Matches.
func (q Query) Tokens() []Token {
	tokens := q.tokens()
	// Earlier releases did not index currency symbols, so prefer the other words.
	words := slices.DeleteFunc(slices.Clone(tokens), func(t Token) bool { return isCurrency(t.Text) })
	if len(words) > 0 {
		return words
	}
	return tokens
}

func isCurrency(token string) bool {
	r, size := utf8.DecodeRuneInString(token)
	return size == len(token) && unicode.Is(unicode.Sc, r)
}

func (q Query) tokens() []Token {
	var tokens []Token
	for _, t := range q.terms {
		for i, u := range t.units {
			if i == 0 && len(t.units) > 1 && t.mayStartMidWord() {
				continue // the text may contain v1, which is a different token
			}
			token := Token{Text: u.text, Prefix: t.prefix}
			switch {
			case i+1 < len(t.units) && t.units[i+1].joined:
				token.Text += t.units[i+1].text
			case u.joined:
				continue // covered by the previous bigram
			case u.paired:
				token.Prefix = true
			}
			token.Legacy = legacyForms(token.Text)
			if !slices.ContainsFunc(
				tokens,
				func(other Token) bool { return other.Text == token.Text && other.Prefix == token.Prefix },
			) {
				tokens = append(tokens, token)
			}
			if len(tokens) == maxTokens {
				return tokens
			}
		}
	}
	return tokens
}

// Matches reports whether the query matches a text.
func (q Query) Matches(text string) bool {
	if len(q.terms) == 0 {
		return true
	}
	var units []unit
	var normalized string
	for _, t := range q.terms {
		switch {
		case t.phrase == "" && units == nil:
			units = split(fold(text))
		case t.phrase != "" && normalized == "":
			normalized = normalize(text)
		}
		if t.phrase == "" && !t.isIn(units) || t.phrase != "" && !t.matchesPhrase(normalized) {
			return false
		}
	}
	return true
}

// mayStartMidWord reports whether the phrase starts with a digit, so that 1.2.3 matches v1.2.3.
func (t term) mayStartMidWord() bool {
	return t.phrase != "" && t.phrase[0] >= '0' && t.phrase[0] <= '9'
}

// matchesPhrase reports whether a normalized text contains the phrase at word boundaries.
func (t term) matchesPhrase(text string) bool {
	for from := 0; ; {
		at := strings.Index(text[from:], t.phrase)
		if at < 0 {
			return false
		}
		at += from
		before, _ := utf8.DecodeLastRuneInString(text[:at])
		first, size := utf8.DecodeRuneInString(text[at:])
		last, _ := utf8.DecodeLastRuneInString(t.phrase)
		next, _ := utf8.DecodeRuneInString(text[at+len(t.phrase):])
		begins := !isInWord(before, first) || t.mayStartMidWord() && len(t.units) > 1 && unicode.IsLetter(before)
		if begins && !isInWord(last, next) {
			return true
		}
		from = at + size
	}
}

// isInWord reports whether two adjacent runes belong to one word. In scripts without spaces they never do.
func isInWord(a, b rune) bool {
	return isWordRune(a) && isWordRune(b) && !isSpaceless(a) && !isSpaceless(b)
}

func isWordRune(r rune) bool {
	return r != utf8.RuneError && (unicode.IsLetter(r) || unicode.IsNumber(r) || unicode.IsMark(r))
}

func (t term) isIn(text []unit) bool {
	for i := 0; i+len(t.units) <= len(text); i++ {
		if t.begins(text[i:]) {
			return true
		}
	}
	return false
}

func (t term) begins(text []unit) bool {
	for i, u := range t.units {
		same := u.text == text[i].text || t.prefix && strings.HasPrefix(text[i].text, u.text)
		if !same || i > 0 && u.joined != text[i].joined {
			return false
		}
	}
	return true
}
