package screen

import (
	"slices"
	"strings"

	"hubbub/api/identity"
	"hubbub/signaling/client"
)

// completion is the state of Tab completion.
type completion struct {
	before     string   // the input before the word
	candidates []string // for the word
	at         int
}

// complete returns the completions for the end of input, or nil.
func complete(input string, rooms []string, users []client.User) *completion {
	names := make([]string, 0, len(users))
	for _, u := range users {
		if !slices.Contains(names, u.Name) {
			names = append(names, u.Name)
		}
	}
	if found, rest, _ := parse(input); found != nil && strings.ContainsAny(input, " ") {
		before := input[:len(input)-len(rest)]
		switch found.args {
		case "ROOM":
			return candidates(before, rest, "", rooms)
		case "NAME TEXT":
			if c := candidates(before, rest, "", names); c != nil {
				return c
			}
		}
	} else if word, found := cutColon(input); found && !strings.Contains(input, " ") {
		var words []string
		for _, c := range commands() {
			words = append(words, c.names...)
		}
		return candidates(":", word, "", words)
	}
	if at := strings.LastIndexByte(input, '@'); at >= 0 && (at == 0 || input[at-1] == ' ' || input[at-1] == '\n') {
		if c := candidates(input[:at], input[at+1:], "@", names); c != nil {
			return c
		}
	}
	word := input[strings.LastIndexAny(input, " \n")+1:]
	if word == "" {
		return nil
	}
	return candidates(input[:len(input)-len(word)], word, "@", names)
}

// candidates returns the words that start with typed, followed by those with a later word that does, or with typed
// anywhere in a Chinese, Japanese or Korean name. Each ends in a space.
func candidates(before, typed, prefix string, words []string) *completion {
	wanted := strings.ToLower(typed)
	var first, later []string
	for _, word := range words {
		lower := strings.ToLower(word)
		switch {
		case strings.HasPrefix(lower, wanted):
			first = append(first, prefix+word+" ")
		case wanted != "" && strings.Contains(lower, " "+wanted), identity.MatchesUnspaced(lower, wanted):
			later = append(later, prefix+word+" ")
		}
	}
	if len(first)+len(later) == 0 {
		return nil
	}
	return &completion{before: before, candidates: append(first, later...)}
}

// text returns the input with the current candidate.
func (c *completion) text() string { return c.before + c.candidates[c.at] }

// next cycles through the candidates.
func (c *completion) next(step int) {
	c.at = (c.at + step + len(c.candidates)) % len(c.candidates)
}
