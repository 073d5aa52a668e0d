package main

import (
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/prose"
)

var (
	// flagWord matches a flag, and its value if that is a plain word.
	flagWord = regexp.MustCompile(`^\[?(--[a-z][a-z0-9-]*)(?:=([a-z]+)$)?`)
	// benchFlag matches the field of a flag in cmd/bench.
	benchFlag    = regexp.MustCompile("(?m)^\t(\\w+) .*`.*help:")
	cssProperty  = regexp.MustCompile(`var\((--hubbub-[a-z-]+)`)
	variableName = regexp.MustCompile(`\bHUBBUB_[A-Z0-9_]+`)
	yamlKey      = regexp.MustCompile(`(?m)^([\w-]+):`)
	// settingSpan matches a span that may be a key of the configuration file, with or without a value.
	settingSpan = regexp.MustCompile(`^([a-z]+(?:-[a-z]+)+)(?:$|: )`)
)

func commandModel(t *testing.T) *kong.Node {
	t.Helper()
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	require.NoError(t, err)
	return parser.Model.Node
}

// commandNamed returns the command that the first words name, and the other words.
func commandNamed(command *kong.Node, words []string) (*kong.Node, []string) {
	for _, child := range command.Children {
		if len(words) > 0 && child.Name == words[0] {
			return commandNamed(child, words[1:])
		}
	}
	return command, words
}

// flagsOf returns the flags of a command, of its parents and of its subcommands, by name and alias.
func flagsOf(command *kong.Node) map[string][]*kong.Flag {
	all := make(map[string][]*kong.Flag)
	for _, leaf := range append(command.Leaves(false), command) {
		for _, f := range slices.Concat(leaf.AllFlags(false)...) {
			for _, name := range append([]string{f.Name}, f.Aliases...) {
				all[name] = append(all[name], f)
			}
		}
	}
	return all
}

// flagFaults checks the flags in a line that follow a hubbub command, also behind sudo, docker or kubectl. A line that
// begins with a flag may mean any command. The flags of other programs are skipped.
func flagFaults(model *kong.Node, line prose.Fragment) (faults []prose.Fault) {
	var command *kong.Node
	words := word.FindAllString(line.Text, -1)
	for i, w := range words {
		found := flagWord.FindStringSubmatch(w)
		program := path.Base(w[strings.LastIndexAny(w, "=(")+1:]) // also in ExecStart=… and $(…)
		if named, _ := commandNamed(model, words[i+1:]); named != model && strings.HasPrefix(program, "hubbub") {
			command = named
		} else if i == 0 {
			if named, _ := commandNamed(model, words); named != model || found != nil {
				command = named
			}
		}
		if command != nil && found != nil {
			candidates := flagsOf(command)[found[1][2:]]
			accepts := func(f *kong.Flag) bool { return found[2] == "" || f.Enum == "" || f.EnumMap()[found[2]] }
			if len(candidates) == 0 {
				faults = append(faults, line.With(found[1]).Fault("is not a flag of %s", command.FullPath()))
			} else if !slices.ContainsFunc(candidates, accepts) {
				faults = append(faults, line.With(w).Fault("must be one of %s", candidates[0].Enum))
			}
		}
		if endsCommand(w) || strings.HasSuffix(w, ")") || strings.HasSuffix(w, ";") {
			command = nil
		}
	}
	return faults
}

func TestDocumentedFlagsExist(t *testing.T) {
	t.Parallel()
	model := commandModel(t)
	ofBench, properties := make(map[string]bool), make(map[string]bool)
	for _, field := range prose.Read(t, "cmd/bench/main.go").Find(benchFlag) {
		ofBench[strings.ToLower(field.Text)] = true
	}
	for _, property := range prose.Read(t, "web/client/src/element/style.ts").Find(cssProperty) {
		properties[property.Text] = true
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, line := range commandsIn(page) {
			faults = append(faults, flagFaults(model, line)...)
		}
		return slices.DeleteFunc(faults, func(f prose.Fault) bool {
			return properties[f.Text] ||
				path.Dir(page.File) == "cmd/bench" && ofBench[strings.ReplaceAll(f.Text, "-", "")]
		})
	})
	check.Try(t, "docs/use/broadcast.md", prose.Examples{
		"`--origin=https://example.org`, `--lanes`, `--hubbub-accent` and `curl --fail`": "",
		"`docker run --rm hubbub serve --limits=off | jq --raw-output`":                  "",

		"`--origins`":                            "--origins",
		"`--limits=none`":                        "--limits=none",
		"`--baseline`":                           "--baseline",
		"`doctor --follow`":                      "--follow",
		"`sudo -u hubbub hubbub token --repair`": "--repair",
		"```sh\nT=$(bin/hubbub token \\\n --usr=a)\n```": "--usr",
	})
	check.Run(t, documents(t), prose.Exceptions{"--experimental-websocket": "a flag of Node"})
}

// TestDocumentedVariablesExist also covers deploy/.
func TestDocumentedVariablesExist(t *testing.T) {
	t.Parallel()
	model := commandModel(t)
	serve, _ := commandNamed(model, []string{"serve"})
	var known []string
	for name := range flagsOf(serve) {
		known = append(known, "HUBBUB_"+strings.ToUpper(strings.ReplaceAll(name, "-", "_")))
	}
	for _, flags := range flagsOf(model) {
		for _, f := range flags {
			known = append(known, f.Envs...)
		}
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, name := range page.Find(variableName) {
			if !slices.ContainsFunc(known, func(variable string) bool {
				return variable == name.Text ||
					strings.HasSuffix(name.Text, "_") && strings.HasPrefix(variable, name.Text)
			}) {
				faults = append(faults, name.Fault("is not a variable that hubbub reads"))
			}
		}
		return faults
	})
	check.Try(t, "docs/operate/configuration.md", prose.Examples{
		"`HUBBUB_ORIGIN`, `HUBBUB_LANES`, `HUBBUB_ROOM_KEY` and `HUBBUB_OIDC_*`": "",
		"`HUBBUB_ORIGINS=*`": "HUBBUB_ORIGINS",
	})
	check.Run(t, documents(t), prose.Exceptions{"HUBBUB_URL": "read by the web app's development server"})
}

// TestDocumentedSettingsExist checks the keys of YAML blocks, and spans that begin like a setting, such as oidc-…. A
// block without any setting is reported by its first key, so that another program's file needs only one exception.
func TestDocumentedSettingsExist(t *testing.T) {
	t.Parallel()
	model := commandModel(t)
	serve, _ := commandNamed(model, []string{"serve"})
	known, ofAnyCommand, families := flagsOf(serve), flagsOf(model), make(map[string]bool)
	for name := range known {
		family, _, _ := strings.Cut(name, "-")
		families[family] = true
	}
	isSetting := func(key prose.Fragment) bool { return known[strings.ReplaceAll(key.Text, "_", "-")] != nil }
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		var keys []prose.Fragment
		for _, block := range page.Blocks {
			if block.Language != "yaml" && block.Language != "yml" {
				continue
			}
			found := block.Find(yamlKey)
			if !slices.ContainsFunc(found, isSetting) {
				found = found[:min(len(found), 1)]
			}
			keys = append(keys, found...)
		}
		for _, span := range page.Spans {
			for _, key := range span.Find(settingSpan) {
				if family, _, _ := strings.Cut(key.Text, "-"); families[family] && ofAnyCommand[key.Text] == nil {
					keys = append(keys, key)
				}
			}
		}
		for _, key := range slices.DeleteFunc(keys, isSetting) {
			faults = append(faults, key.Fault("is not a setting"))
		}
		return faults
	})
	check.Try(t, "docs/operate/configuration.md", prose.Examples{
		"`oidc-name: Keycloak`, `no-cache`\n```yaml\nmedia_ip: 203.0.113.7\norigin:\n  - a\n```": "",

		"```yaml\nlisten: :80\norigins: [a]\n```": "origins",
		"```yaml\nbackup: /srv\n```":              "backup",
		"`oidc-secret`":                           "oidc-secret",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{
		"apiVersion": "a Kubernetes object",
		"namespace":  "a kustomization",
		"patches":    "a kustomization",
		"paths":      "the configuration of MediaMTX",
		"rule_files": "the configuration of Prometheus",

		"allow-unencrypted": "an attribute of <hubbub-room>",
		"data-testid":       "an HTML attribute",
		"frame-ancestors":   "a directive of the Content Security Policy",
		"node-datachannel":  "an npm package",
		"oidc-provider":     "an npm package",
		"redis-server":      "a program",
		"token-url":         "an attribute of <hubbub-room>",
		"transport-cc":      "an RTCP feedback type",
		"webhook-id":        "an HTTP header",
		"webhook-signature": "an HTTP header",
		"webhook-timestamp": "an HTTP header",
	})
}
