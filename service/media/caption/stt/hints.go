package stt

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/language"
)

const (
	// MaxNames limits the names in a prompt.
	MaxNames = 20
	// Whisper reads the last 224 tokens of a prompt (OpenAI's Whisper prompting guide), so the names come first, and
	// are limited in bytes. The vocabulary is limited where it is set.
	maxNamesBytes, maxNameBytes = 200, 40
)

// phoneNumber matches four or more digits, which may be grouped.
var phoneNumber = regexp.MustCompile(`\pN(?:[^\pL\pN]*\pN){3,}`)

// Hints guide the transcription of an utterance. All are optional, and may be user text.
type Hints struct {
	Language   string   // a BCP 47 tag
	Names      []string // of the people in the room, the most important first
	Vocabulary string   // terms, separated by commas
	// Usual is the speaker's. It applies if neither Language nor the operator's is set.
	Usual *UsualLanguage
	// Ends has the sample at which each utterance ends, so that one that the model skips is marked.
	Ends []int
}

// languageCode returns the code by which services know the language, or "".
func (h Hints) languageCode() string {
	tag, err := language.Parse(h.Language)
	base, confidence := tag.Base()
	if err != nil || confidence != language.Exact {
		return ""
	}
	// Browsers name these differently than Whisper does.
	switch code := base.String(); code {
	case "nb":
		return "no"
	case "fil":
		return "tl"
	default:
		return code
	}
}

// Whisper has one code for Chinese, and writes it in the script of the prompt (openai/whisper, discussion 277).
const simplifiedSample, traditionalSample = "以下是普通话的句子", "以下是普通話的句子"

// scriptSample returns words in the script that a Chinese tag implies by its script or region, or "".
func (h Hints) scriptSample() string {
	tag, _ := language.Parse(h.Language)
	if h.languageCode() != "zh" || tag == language.Chinese {
		return ""
	}
	if script, _ := tag.Script(); script.String() == "Hant" {
		return traditionalSample
	}
	return simplifiedSample
}

// terms returns the script's sample, and the distinct names and terms of the prompt. Phone numbers in names are left
// out.
func (h Hints) terms() []string {
	if sample := h.scriptSample(); sample != "" {
		return slices.Insert(h.ownTerms(), 0, sample)
	}
	return h.ownTerms()
}

func (h Hints) ownTerms() (terms []string) {
	size := 0
	for _, name := range h.Names {
		name = plain(phoneNumber.ReplaceAllString(name, " "), "'’-.")
		if len(name) > maxNameBytes || !strings.ContainsFunc(name, unicode.IsLetter) || slices.Contains(terms, name) {
			continue
		}
		if size += len(name); size > maxNamesBytes || len(terms) == MaxNames {
			break
		}
		terms = append(terms, name)
	}
	isSeparator := func(r rune) bool { return strings.ContainsRune(",;，、；", r) }
	for term := range strings.FieldsFuncSeq(h.Vocabulary, isSeparator) {
		if term = plain(term, "'’-.+#&/@_"); letters(term) != "" && !slices.Contains(terms, term) {
			terms = append(terms, term)
		}
	}
	return terms
}

// plain keeps words and some punctuation, so that user text cannot form a model's control tokens, such as <|en|>.
func plain(text, punctuation string) string {
	return OneLine(strings.Map(func(r rune) rune {
		if isWordPart(r) || strings.ContainsRune(punctuation, r) {
			return r
		}
		return ' '
	}, text))
}

func isWordPart(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Mark, unicode.Number) }

// letters returns a text in lower case, without spaces and punctuation.
func letters(text string) string {
	return strings.Map(func(r rune) rune {
		if !isWordPart(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}

func promptOf(terms []string) string {
	if len(terms) == 0 {
		return ""
	}
	return strings.Join(terms, ", ") + "."
}

// echoes reports whether a text looks like the prompt rather than speech, which models return for unclear audio: it is
// the whole prompt or several of its terms in order, or contains or resembles a longer prompt.
func echoes(text string, terms []string) bool {
	const quoted = 3 // terms that nobody is likely to say in the prompt's order
	said, whole := letters(text), letters(promptOf(terms))
	if whole == "" {
		return false
	}
	if strings.Contains(said, simplifiedSample) || strings.Contains(said, traditionalSample) {
		return true
	}
	if strings.Contains(said, whole) && (len(terms) >= quoted || strings.ReplaceAll(said, whole, "") == "") {
		return true
	}
	if len(terms) >= quoted && resembles(text, promptOf(terms)) {
		return true
	}
	for first, run := range terms {
		run = letters(run)
		for _, term := range terms[first+1:] {
			if run += letters(term); run == said {
				return true
			}
		}
	}
	return false
}

// resembles reports whether most words of a text are a prompt's, and they are at least half of its words.
func resembles(text, prompt string) bool {
	const least = 3 // words
	wordsOf := func(s string) []string {
		return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !isWordPart(r) })
	}
	said, known, shared := wordsOf(text), wordsOf(prompt), 0
	for _, word := range said {
		if slices.Contains(known, word) {
			shared++
		}
	}
	return shared >= least && 3*shared >= 2*len(said) && 2*shared >= len(known)
}
