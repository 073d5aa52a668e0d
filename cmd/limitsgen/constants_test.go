package main

import (
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
)

const exampleSource = `package a

import (
	"math"
	"time"

	other "hubbub/b"
)

const (
	plain           = 20_000
	interval, burst = 2 * time.Second, other.Max + 50
	shifted         = (3 - 1) << 20
	truncated       = 7 / 2
	fraction        = 7 / 2.0
	foreign         = math.MaxInt8
	text            = "5"
	circular        = circular + 1
	platform        = 1
)

var variable = 1

func Defaults(n int) Limits { return Limits{PerUser: 2 * plain, Lease: n} }

func Changed() Limits {
	limits := Limits{PerUser: 1}
	limits.PerUser++
	return limits
}

func f() { const local = 1 }
`

func exampleRepository() fstest.MapFS {
	return fstest.MapFS{
		"a/a.go":       {Data: []byte(exampleSource)},
		"a/a_linux.go": {Data: []byte("package a\nconst platform = 2")},
		"a/a_test.go":  {Data: []byte("package a\nconst ofTest = 1")},
		"b/b.go":       {Data: []byte("package b\nconst Max = plain\nconst plain = 250")},
		"web/c.ts":     {Data: []byte("export const age = 30 * 60_000;\nconst half = 1 / 2;\n  const inner = 1;\n")},
	}
}

func TestLookUp(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		source, expression string
		want               int64
	}{
		{"a", "plain", 20_000},
		{"a", "2*plain", 40_000},
		{"a", "interval", int64(2 * time.Second)},
		{"a", "burst", 300},
		{"a", "shifted", 2 << 20},
		{"a", "truncated", 3},
		{"a", "2*fraction", 7},
		{"a", "Defaults().PerUser", 40_000},
		{"web/c.ts", "age", 1_800_000},
	} {
		t.Run(c.expression, func(t *testing.T) {
			t.Parallel()
			got, err := newConstants(exampleRepository()).lookUp(c.source, c.expression)
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
}

func TestLookUpNamesWhatItCannotEvaluate(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ source, expression, want string }{
		{"a", "renamed", "a has no constant renamed"},
		{"a", "variable", "a has no constant variable"},
		{"a", "local", "a has no constant local"},
		{"a", "ofTest", "a has no constant ofTest"},
		{"a", "Defaults().Lease", "a has no constant n"},
		{"a", "Changed().PerUser", "a has no constant Changed().PerUser"},
		{"a", "platform", "a defines platform more than once"},
		{"a", "circular", "circular in a depends on itself"},
		{"a", "foreign", "cannot evaluate math.MaxInt8 in a"},
		{"a", "text", `cannot evaluate "5" in a`},
		{"a", "plain/0", "cannot evaluate plain / 0 in a"},
		{"a", "fraction", "fraction in a is 3.5, not a positive integer"},
		{"a", "plain-plain", "plain-plain in a is 0, not a positive integer"},
		{"a", "plain+", `parse "plain+"`},
		{"moved", "plain", "find plain: open moved"},
		{"web/c.ts", "half", "web/c.ts has no constant half"},
		{"web/c.ts", "inner", "web/c.ts has no constant inner"},
	} {
		t.Run(c.expression, func(t *testing.T) {
			t.Parallel()
			_, err := newConstants(exampleRepository()).lookUp(c.source, c.expression)
			require.ErrorContains(t, err, c.want)
		})
	}
}
