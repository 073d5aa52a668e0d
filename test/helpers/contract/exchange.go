package contract

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"hubbub/api/spec"
)

// operation has the parts of an OpenAPI operation that are not JSON schemas.
type operation struct {
	Parameters []struct {
		Name, In string
		Required bool
	}
	RequestBody *struct{ Content map[string]any }
	Responses   map[string]struct {
		Headers map[string]struct{ Required bool }
		Content map[string]any
	}
	Security []map[string]any
}

// operations are by route pattern.
var operations = sync.OnceValue(func() map[string]operation {
	var d struct {
		Paths map[string]map[string]operation
	}
	if err := json.Unmarshal([]byte(spec.OpenAPI), &d); err != nil {
		panic(err)
	}
	all := make(map[string]operation)
	for at, byVerb := range d.Paths {
		for verb, o := range byVerb {
			all[strings.ToUpper(verb)+" "+at] = o
		}
	}
	return all
})

// checkExchange compares the status, headers, media types and credentials of a successful request
// with its description. It returns the first difference, or "".
func checkExchange(r *http.Request, answer *http.Response) string {
	_, pattern := requests().routes.Handler(r)
	o, described := operations()[pattern]
	if !described || answer.StatusCode >= http.StatusBadRequest || r.Header.Get("X-HTTP-Method-Override") != "" {
		return ""
	}
	status := strconv.Itoa(answer.StatusCode)
	response, known := o.Responses[status]
	if !known {
		if response, known = o.Responses[status[:1]+"XX"]; !known {
			return "the status is " + status
		}
	}
	for name, h := range response.Headers {
		if h.Required && answer.Header.Get(name) == "" {
			return "the response lacks the header " + name
		}
	}
	if kind := answer.Header.Get("Content-Type"); response.Content != nil && !allows(response.Content, kind) {
		return fmt.Sprintf("the response has the type %q", kind)
	}
	for _, p := range o.Parameters {
		if p.In == "header" && p.Required && r.Header.Get(p.Name) == "" {
			return "it succeeds without the header " + p.Name
		}
	}
	if kind := r.Header.Get("Content-Type"); o.RequestBody != nil && !allows(o.RequestBody.Content, kind) {
		return fmt.Sprintf("it succeeds with a body of the type %q", kind)
	}
	return checkCredentials(r, o)
}

// allows reports whether a Content-Type is among the media types or ranges of a content map.
func allows(content map[string]any, contentType string) bool {
	kind, _, _ := strings.Cut(contentType, ";")
	return content["*/*"] != nil || slices.ContainsFunc(slices.Collect(maps.Keys(content)), func(pattern string) bool {
		matches, _ := path.Match(pattern, kind) // the patterns are valid
		return matches
	})
}

func checkCredentials(r *http.Request, o operation) string {
	_, _, basic := r.BasicAuth()
	cookie := r.Header.Get("Cookie") != ""
	sent := map[string]bool{
		"apiKey":      basic,
		"token":       !basic && r.Header.Get("Authorization") != "",
		"cookie":      cookie,
		"filesCookie": cookie,
	}
	for _, alternative := range o.Security {
		if !slices.ContainsFunc(
			slices.Collect(maps.Keys(alternative)),
			func(scheme string) bool { return !sent[scheme] },
		) {
			return ""
		}
	}
	if len(o.Security) == 0 {
		return "" // no credentials are required
	}
	return fmt.Sprintf("it succeeds with the credentials %v", sent)
}
