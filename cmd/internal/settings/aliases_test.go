package settings

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// aliasSources are the three sources. Each sets names to values, in pairs, and returns the arguments that go with that.
var aliasSources = map[string]func(t *testing.T, pairs ...string) []string{
	"flag": func(_ *testing.T, pairs ...string) []string {
		args := []string{"--" + pairs[0] + "=" + pairs[1]}
		if len(pairs) > 2 {
			args = append(args, "--"+pairs[2], pairs[3])
		}
		return args
	},
	"environment": func(t *testing.T, pairs ...string) []string {
		for i := 0; i < len(pairs); i += 2 {
			t.Setenv(environmentName(pairs[i]), pairs[i+1])
		}
		return nil
	},
	"file": func(t *testing.T, pairs ...string) []string {
		var content strings.Builder
		for i := 0; i < len(pairs); i += 2 {
			content.WriteString(pairs[i] + ": " + pairs[i+1] + "\n")
		}
		return []string{"--config", writeFile(t, content.String())}
	},
}

func TestAliasWorksInEverySource(t *testing.T) {
	for _, c := range []struct {
		setting, alias string
		get            func(Server) int
	}{
		{"media-workers", "lanes", func(s Server) int { return s.MediaWorkers }},
		{"merge-audio-above", "merge-sound-above", func(s Server) int { return s.MergeAudioAbove }},
	} {
		assert.Contains(t, flags()[c.setting].Help, "--"+c.alias, "the help names the alias")
		assert.Empty(t, Unknown([]string{environmentName(c.alias) + "=1"}))
		for source, set := range aliasSources {
			for name, pairs := range map[string][]string{
				"name":       {c.setting, "010"},
				"alias":      {c.alias, "010"},
				"both agree": {c.alias, "010", c.setting, "10"},
			} {
				t.Run(c.setting+"/"+source+"/"+name, func(t *testing.T) {
					got, err := parse(t, set(t, pairs...)...)
					require.NoError(t, err)
					assert.Equal(t, 10, c.get(got))
				})
			}
		}
	}
}

func TestAliasMustAgreeWithinOneSource(t *testing.T) {
	for source, want := range map[string]string{
		"flag":        `--media-workers is "2" but its alias --lanes is "0"`,
		"environment": `HUBBUB_MEDIA_WORKERS is "2" but its alias HUBBUB_LANES is "0"`,
		"file":        `hubbub.yaml: media-workers is "2" but its alias lanes is "0"`,
	} {
		t.Run(source, func(t *testing.T) {
			_, err := parse(t, aliasSources[source](t, "lanes", "0", "media-workers", "2")...)
			assert.ErrorContains(t, err, want)
		})
	}
}

func TestAliasFollowsThePrecedenceOfSources(t *testing.T) {
	for _, sources := range [][2]string{{"flag", "environment"}, {"flag", "file"}, {"environment", "file"}} {
		for _, names := range [][2]string{{"lanes", "media-workers"}, {"media-workers", "lanes"}} {
			t.Run(sources[0]+" "+names[0]+" over "+sources[1], func(t *testing.T) {
				winner, loser := aliasSources[sources[0]](t, names[0], "3"), aliasSources[sources[1]](t, names[1], "4")
				got, err := parse(t, append(winner, loser...)...)
				require.NoError(t, err)
				assert.Equal(t, 3, got.MediaWorkers)
			})
		}
	}
}

func TestReloadTreatsAliasAsTheSameSetting(t *testing.T) {
	read := func(content string) *Server {
		cfg, err := parse(t, "--config", writeFile(t, content))
		require.NoError(t, err)
		return &cfg
	}
	running := read("lanes: 2")
	_, needRestart := running.Adopt(read("media-workers: 2"))
	assert.Empty(t, needRestart)
	_, needRestart = running.Adopt(read("lanes: 3"))
	assert.Equal(t, []string{"media-workers"}, needRestart)
}
