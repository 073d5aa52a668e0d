package bots

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHasButton(t *testing.T) {
	t.Parallel()
	for post, want := range map[string]bool{
		"[Yes](/vote yes)":                          true,
		"Tea? [No](/vote no) **[Yes](/VOTE  yes)**": true,
		"> - [Yes](/vote yes )":                     true,
		"`a` [Yes](/vote yes) `b`":                  true,
		"` [Yes](/vote yes)":                        true,
		"(´・ω・`) [Yes](/vote yes) (´・ω・`)":          true,
		"```\ncode\n``` [Yes](/vote yes)":           true,
		"[Yes](/vote yes) ```\ncode```":             true,
		"type ```\n[Yes](/vote yes)":                true,
		"> ```\n[Yes](/vote yes)":                   true,
		"/vote yes":                                 false,
		"[Yes](/vote yes please)":                   false,
		"[Yes](/vote)":                              false,
		"[Yes](/voter yes)":                         false,
		"[](/vote yes)":                             false,
		"[/vote yes](https://example.org)":          false,
		"You said `[Yes](/vote yes)`":               false,
		"You said ``a ` [Yes](/vote yes)``":         false,
		"```[Yes](/vote yes)```":                    false,
		"Log: ```\n[Yes](/vote yes)\n```":           false,
		"````\n```\n[Yes](/vote yes)\n````":         false,
		"```\n[Yes](/vote yes)":                     false,
	} {
		assert.Equal(t, want, hasButton(post, "vote", "yes"), "%q", post)
	}
}

func FuzzHasButton(f *testing.F) {
	f.Add("a ```\n`b`\n``` [Yes](/vote yes)")
	f.Fuzz(func(t *testing.T, post string) {
		if hasButton(post, "vote", "yes") && !strings.Contains(post, "](/") {
			t.Errorf("found a button in %q", post)
		}
		if !hasButton("[Yes](/vote yes)\n"+post, "vote", "yes") {
			t.Errorf("%q hides the button before it", post)
		}
	})
}
