package docs

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/spec"
	"hubbub/test/helpers/prose"
)

var (
	// methodField matches the method of a JSON-RPC message, in JSON or in a program.
	methodField = regexp.MustCompile(`\bmethod\\?"?: *\\?"([a-z_]+)\\?"`)
	// snakeCase matches a span that is one name, such as a method, field, error reason or webhook event, with or
	// without parameters.
	snakeCase = regexp.MustCompile(`^([a-z][a-z.]*_[a-z0-9_.]*[a-z0-9])(?:$|:? *[{(]|: )`)
	// pythonName matches an identifier, or a word of a string, in the Python client.
	pythonName = regexp.MustCompile(`\w+`)
)

func TestExamplesCallExistingMethods(t *testing.T) {
	type named struct {
		Name string `json:"name"`
	}
	var described struct {
		Methods       []named `json:"methods"`
		Notifications []named `json:"x-notifications"`
	}
	require.NoError(t, json.Unmarshal([]byte(spec.OpenRPC), &described))
	known := slices.Concat(described.Methods, described.Notifications)
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, code := range page.Code() {
			for _, method := range code.Find(methodField) {
				if !slices.Contains(known, named{method.Text}) {
					faults = append(faults, method.Fault("is neither a method nor a notification"))
				}
			}
		}
		return faults
	})
	check.Try(t, "docs/integrate/bots.md", prose.Examples{
		"`{\"method\": \"make_room\"}` `{ method: \"POST\" }`": "",
		"```json\n{\"method\":\"create_room\"}\n```":           "create_room",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{"password": "the sign-in method in a log line"})
}

// TestProtocolNamesExist checks names with an underscore. A name of one word cannot be told from other code.
func TestProtocolNamesExist(t *testing.T) {
	known := make(map[string]bool)
	for _, file := range prose.Files(t, `^api/spec/.*\.json$|\.go$|^web/client/src/.*\.ts$`) {
		if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(file, "test/") {
			continue
		}
		// A name is a string literal, the beginning of a struct tag, or the end of a route.
		for quoted := range strings.SplitSeq(prose.Read(t, file).Text, `"`) {
			name, _, _ := strings.Cut(quoted, ",")
			known[name[strings.LastIndexByte(name, '/')+1:]] = true
		}
	}
	for _, file := range prose.Files(t, `^python/src/.*\.py$`) {
		for _, name := range pythonName.FindAllString(prose.Read(t, file).Text, -1) {
			known[name] = true
		}
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		if contributorPage.MatchString(page.File) { // these name tables and files
			return nil
		}
		for _, span := range page.Spans {
			for _, name := range span.Find(snakeCase) {
				// A field may be named with its object, as in room.text_only.
				field := name.Text[strings.LastIndex(name.Text, ".")+1:]
				if !known[name.Text] && !known[field] && !metricName.MatchString(name.Text) {
					faults = append(faults, name.Fault("is not a name that the server or the client uses"))
				}
			}
		}
		return faults
	})
	check.Try(t, "docs/integrate/bots.md", prose.Examples{
		"`make_room`, `key_required` and `sign_in.failed`": "",
		"`start_room {name}`":                              "start_room",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{
		"jitter_down_ms":    "a log field whose name is composed",
		"jitter_up_ms":      "a log field whose name is composed",
		"loss_down_percent": "a log field whose name is composed",
		"loss_up_percent":   "a log field whose name is composed",
		"offline_access":    "a scope of OpenID Connect",
		"pg_amcheck":        "a program of PostgreSQL",
		"set_real_ip_from":  "a directive of nginx",
		"stop_grace_period": "a key of Compose",
		"trusted_proxies":   "a directive of Caddy",
	})
}
