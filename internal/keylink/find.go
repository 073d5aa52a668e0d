// Package keylink recognizes the keys of end-to-end encrypted rooms in text, however their links were encoded, wrapped
// or cut. web/client/src/keylink does the same in TypeScript, and both are tested with testdata/vectors.json.
package keylink

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	keyCharacters = 22
	// minPart is the shortest part of a key that is recognized without a room link around it: 48 of its 128 bits.
	minPart = 8
	// minFoldedPart is the same for a known key whose letter case was changed.
	minFoldedPart = 14
	// maxContext is how far back a room's path is looked for. An access token may lie in between.
	maxContext = 2000
	// minChanges and minBrokenChanges are the least alternation in a whole key, and in one with white space inside.
	minChanges, minBrokenChanges = 4, 7
)

var (
	// Version 3 of Proofpoint URL Defense writes "*" for "#".
	roomBefore = regexp.MustCompile(`/r/[^/#?&*]+/?(?:[#?&*](?:[^/]*[#?&*])?)?$`)
	// What precedes a whole key that lacks "k=": a room's fragment, a parameter like it, or the name of a setting.
	namedBefore = regexp.MustCompile(`(?i)(?:/r/[^/#?&*]+/?(?:(?:\?[^#]*)?#(?:.{0,10}(?:[^a-z\d]|3D))?|` +
		`[?&]+(?:k(?:ey)?[=:]?)?)|#k=[^a-z\d]{1,4}|room[-_]?key[^a-z\d]{1,4})$`)
	// What precedes the key once a link has lost the punctuation that room names cannot have.
	strippedWithScheme = regexp.MustCompile(`(?i)https?:[^/]+r[^/]+$`)
	strippedHost       = regexp.MustCompile(`^[a-z\d.-]+(?:\.[a-z]{2,}|:\d+)r[^A-Z]+$`)
	strippedRoom       = regexp.MustCompile(`^.[^A-Z]{2,}$`)
	threeCapitals      = regexp.MustCompile(`[A-Z].*[A-Z].*[A-Z]`)

	plainWord = regexp.MustCompile(`^(?:[a-z]*|\d*)$`)
	// Underscores after a key may close Markdown emphasis, or Proofpoint's wrapper.
	continuation = regexp.MustCompile(`^_{0,2}[a-zA-Z\d-]`)
)

// found is a key or part of one. The range to remove includes "#k=", and indexes the decoded text.
type found struct {
	start, end int
	key        string
}

// Contains reports whether text holds a room key or part of one: in a link, however damaged, or as one of known.
func Contains(text string, known ...string) bool {
	// Every form has a "k" or follows a room's path, unless it is encoded.
	if len(known) == 0 && isASCII(text) && !strings.ContainsAny(text, `kK%&\`) &&
		!slices.ContainsFunc(
			[]string{"/r/", "aHR0c", "eyJ", "-3A__"},
			func(s string) bool { return strings.Contains(text, s) },
		) {
		return false
	}
	return len(decode(text, false).find(known)) > 0
}

// Strip removes what [Contains] finds. The rest of each link stays.
func Strip(text string, known ...string) string {
	for {
		d := decode(text, false)
		all := d.find(known)
		if len(all) == 0 {
			return text
		}
		slices.SortStableFunc(all, func(a, b found) int { return a.start - b.start })
		var rest strings.Builder
		at := 0
		for _, f := range all {
			rest.WriteString(text[at:max(at, d.starts[f.start])])
			at = max(at, d.ends[f.end-1])
		}
		text = rest.String() + text[at:]
	}
}

func (d decoded) find(known []string) []found {
	marked := d.findMarked()
	named := slices.DeleteFunc(d.findNamed(), func(f found) bool {
		return slices.ContainsFunc(
			marked,
			func(other found) bool { return other.start < f.end && f.end <= other.end+1 },
		)
	})
	return slices.Concat(marked, named, d.findStripped(), d.findKnown(known))
}

// findNamed finds the whole keys that have lost their "k=", or have markup after it.
func (d decoded) findNamed() (all []found) {
	for at := range max(0, len(d.text)-keyCharacters+1) {
		key := d.wholeKeyAt(at)
		if key == "" {
			continue
		}
		before := namedBefore.FindString(d.text[max(0, at-maxContext):at])
		if before == "" {
			continue
		}
		marker := strings.Index(before, "#")
		if marker < 0 {
			marker = strings.IndexAny(before, "?&")
		}
		f := found{at, at + keyCharacters, key}
		if marker >= 0 {
			f.start += marker - len(before)
		}
		all = append(all, f)
	}
	return all
}

// findMarked finds the keys after "k=".
func (d decoded) findMarked() (all []found) {
	for index := range max(0, len(d.text)-1) {
		if d.text[index+1] != '=' || (d.text[index] != 'k' && d.text[index] != 'K') {
			continue
		}
		if f, ok := d.markedAt(index); ok {
			all = append(all, f)
		}
	}
	return all
}

// markedAt judges the "k=" at index. The less it looks like a room link, the more the value must look like a key.
func (d decoded) markedAt(index int) (f found, isKey bool) {
	at := index + len("k=")
	// "=3D" is "=" in quoted-printable, but a key can begin with "3D" too.
	if strings.HasPrefix(d.text[at:], "3D") && d.wholeKeyAt(at) == "" {
		at += len("3D")
	}
	key := d.wholeKeyAt(at)
	whole := key != ""
	if !whole {
		key = d.partAt(at)
	}
	f = found{start: index, end: at + len(key), key: key}
	hasSeparator := index > 0 && strings.ContainsAny(d.text[index-1:index], "#?&*")
	if hasSeparator {
		f.start--
	}
	previous, _ := utf8.DecodeLastRuneInString(d.text[:f.start])
	var (
		isFragment = d.text[f.start] == '#' || d.text[f.start] == '*'
		isAlone    = f.start == 0 || d.gaps[f.start] || (!unicode.In(previous, unicode.L, unicode.N) && previous != '/')
		isLikely   = whole || (len(key) >= minPart && looksRandom(key))
		isWord     = len(key) < keyCharacters && plainWord.MatchString(key)
	)
	switch {
	case key == "" || key == "KEY":
	case roomBefore.MatchString(d.text[max(0, index-maxContext):index]):
		isKey = isLikely || (hasSeparator && ((isFragment && !d.gaps[at]) || !isWord))
	case isFragment:
		isKey = isLikely || (isAlone && !isWord && !d.gaps[at])
	case !hasSeparator:
		isKey = isAlone && (whole || (isLikely && !d.gaps[at]))
	default:
		isKey = whole && !strings.HasPrefix(d.text[f.end:], "=")
	}
	if hasSeparator && strings.HasPrefix(d.text[f.end:], "&token=") { // it needs the separator
		f.start, f.end = index, f.end+1
	}
	return f, isKey
}

// findStripped finds the keys in links that were made into a room name: "https:HOSTrNAMEkKEY", or "/r/NAMEkKEY".
func (d decoded) findStripped() (all []found) {
	start := 0
	check := func(end int) {
		word := strings.TrimRight(d.text[start:end], ".:")
		if at := strippedKeyIn(word, strings.HasSuffix(d.text[:start], "/r/")); at > 0 {
			all = append(all, found{start + at - 1, start + len(word), word[at:]})
		}
	}
	for at := 0; at < len(d.text); {
		r, size := utf8.DecodeRuneInString(d.text[at:])
		if !unicode.In(r, unicode.L, unicode.N) && !strings.ContainsRune(".:_-", r) {
			check(at)
			start = at + size
		} else if d.gaps[at] {
			check(at)
			start = at
		}
		at += size
	}
	check(len(d.text))
	return all
}

// strippedKeyIn returns where the key begins, or 0.
func strippedKeyIn(word string, isRoom bool) int {
	if len(word) > maxContext {
		return 0
	}
	at := len(word) - keyCharacters
	if at > 1 && word[at-1] == 'k' && isWhole(word[at:], minChanges) {
		before := word[:at-1]
		if strippedWithScheme.MatchString(before) || strippedHost.MatchString(before) ||
			(isRoom && strippedRoom.MatchString(before)) {
			return at
		}
	}
	// Room names are cut at 64 characters. Capitals before the "k" suggest some other random ID.
	for cut := max(1, at); cut <= len(word)-minPart; cut++ {
		if word[cut-1] == 'k' && looksRandom(word[cut:]) && strippedWithScheme.MatchString(word[:cut-1]) &&
			!threeCapitals.MatchString(word[:cut-1]) {
			return cut
		}
	}
	return 0
}

func (d decoded) findKnown(known []string) (all []found) {
	if len(known) == 0 || len(d.text) < minPart {
		return nil
	}
	folded := lowerCase(d.text)
	for _, key := range known {
		// A chosen key may contain words, which must not hold up ordinary text.
		isRandom := changes(key) >= minChanges
		for _, f := range sharedRuns(d.text, key, minPart) {
			if len(f.key) == keyCharacters || (isRandom && changes(f.key) >= 2) {
				all = append(all, f)
			}
		}
		if isRandom {
			all = append(all, sharedRuns(folded, lowerCase(key), minFoldedPart)...)
		}
	}
	return all
}

// sharedRuns returns the longest ranges of text, of at least least bytes, that are also in key.
func sharedRuns(text, key string, least int) (runs []found) {
	for from := 0; from+least <= len(key); from++ {
		for start := 0; ; start++ {
			offset := strings.Index(text[start:], key[from:from+least])
			if offset < 0 {
				break
			}
			start += offset
			if from > 0 && start > 0 && text[start-1] == key[from-1] {
				continue
			}
			n := least
			for from+n < len(key) && start+n < len(text) && text[start+n] == key[from+n] {
				n++
			}
			runs = append(runs, found{start, start + n, text[start : start+n]})
		}
	}
	return runs
}

// wholeKeyAt returns the complete key that begins at an index, or "". It may be broken across lines.
func (d decoded) wholeKeyAt(at int) string {
	end := at + keyCharacters
	if end > len(d.text) || (!d.gaps[end] && continuation.MatchString(d.text[end:])) {
		return ""
	}
	breaks, least := 0, minChanges
	for i := at + 1; i < end; i++ {
		if d.gaps[i] {
			breaks, least = breaks+1, minBrokenChanges
		}
	}
	if breaks > 2 || !isWhole(d.text[at:end], least) {
		return ""
	}
	return d.text[at:end]
}

// partAt returns the key characters from an index on. They continue after white space only with what is not a word.
func (d decoded) partAt(at int) string {
	run := keyPrefix(d.text[at:min(len(d.text), at+4*keyCharacters)])
	length := 0
	for end := 1; end <= len(run) && length < keyCharacters; end++ {
		if end < len(run) && !d.gaps[at+end] {
			continue
		}
		if length > 0 && changes(run[length:end]) < 2 {
			break
		}
		length = end
	}
	return run[:length]
}

// keyPrefix returns the leading base64url characters.
func keyPrefix(s string) string {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	return s[:len(s)-len(strings.TrimLeft(s, alphabet))]
}

// isWhole checks the form of a key, whose last character holds only two bits (RFC 4648, section 3.5).
func isWhole(key string, leastChanges int) bool {
	return len(keyPrefix(key)) == keyCharacters && strings.ContainsAny(key[keyCharacters-1:], "AQgw") &&
		lowerCase(key) != key && changes(key) >= leastChanges
}

func looksRandom(part string) bool {
	return keyPrefix(part) == part && lowerCase(part[1:]) != part[1:] && 3*changes(part) >= len(part)
}

// changes counts how often lower case, upper case and other characters alternate: 2 times in 3 for a key, and rarely
// in words.
func changes(part string) (n int) {
	for i := 1; i < len(part); i++ {
		a, b := rune(part[i-1]), rune(part[i])
		if unicode.IsLower(a) != unicode.IsLower(b) || unicode.IsUpper(a) != unicode.IsUpper(b) {
			n++
		}
	}
	return n
}

// lowerCase preserves the indexes, unlike [strings.ToLower].
func lowerCase(s string) string {
	lower := []byte(s)
	for i, b := range lower {
		if b >= 'A' && b <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	return string(lower)
}
