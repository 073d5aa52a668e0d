package roomlink

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeyIsNeverTheCredential(t *testing.T) {
	for fragment, want := range map[string][]any{
		"":                  {"", false},
		"token=a.b.c":       {"a.b.c", false},
		"secret":            {"secret", false},
		"k=KEY":             {"", true},
		"k=KEY&token=a.b.c": {"a.b.c", true},
		"token=a.b.c&k=KEY": {"a.b.c", true},
	} {
		credential, hasKey := Parse(fragment)
		require.Equal(t, want, []any{credential, hasKey}, fragment)
	}
}
