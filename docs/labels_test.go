package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/prose"
)

// dictionaries matches the files with the English texts of the web app and of <hubbub-room>.
const dictionaries = `^web/app/src/i18n/en(/[\w-]+)?\.ts$|^web/client/src/element/words\.ts$`

// misleading are texts of the app that a page must not use as labels, with the reason.
var misleading = map[string]string{
	"People": "is only the heading of a group in the server settings, and cannot be opened: the page is Members",
}

var (
	// literal matches comments first, so that quotes in them are skipped. A template may contain templates.
	literal = regexp.MustCompile(`(?s)/\*.*?\*/|//[^\n]*|"(?:[^"\\\n]|\\.)*"|` +
		"`(?:\\$\\{(?:[^{}]|\\{[^{}]*\\})*\\}|[^`])*`")
	// slot matches ${expression} in a template, and {name} in the audit log's sentences.
	slot = regexp.MustCompile(`\$?\{((?:[^{}]|\{[^{}]*\})*)\}`)
	// technicalPage matches the pages whose paragraphs may begin with their subject in bold.
	technicalPage = regexp.MustCompile(`^(docs/protocol|web|cmd)/`)
	word          = regexp.MustCompile(`\pL{2}`)
)

// filling is what a page may write for a slot. Labels are in sentence case, so other words cannot pass for one.
const filling = `(?:[\p{Lu}\d…][\pL\d:]*(?: [\p{Lu}\d][\pL\d]*)*)`

// labels are the texts of the app.
type labels struct {
	fixed     map[string]bool
	templates []*regexp.Regexp
}

// add adds the string literals of TypeScript source.
func (l *labels) add(source string) {
	for _, quoted := range literal.FindAllString(source, -1) {
		if quoted[0] == '/' {
			continue
		}
		text := quoted[1 : len(quoted)-1]
		parts := slot.Split(text, -1)
		if len(parts) == 1 {
			l.fixed[text] = true
			continue
		}
		for _, expression := range slot.FindAllStringSubmatch(text, -1) {
			l.add(expression[1])
		}
		if slices.ContainsFunc(parts, word.MatchString) {
			for i, part := range parts {
				parts[i] = regexp.QuoteMeta(part)
			}
			l.templates = append(l.templates, regexp.MustCompile("^"+strings.Join(parts, filling)+"$"))
		}
	}
}

// has reports whether the app shows a text. A page may leave out the full stop of a message.
func (l *labels) has(text string) bool {
	return l.fixed[text] || l.fixed[text+"."] || slices.ContainsFunc(l.templates, func(template *regexp.Regexp) bool {
		return template.MatchString(text) || template.MatchString(text+".")
	})
}

func (l *labels) check(page prose.Page) (faults []prose.Fault) {
	if page.File == "README.md" || page.File == prose.Changelog { // their bold text names features
		return nil
	}
	for _, bold := range page.Bold {
		switch {
		case bold.Heading, bold.Leading && technicalPage.MatchString(page.File):
		case misleading[bold.Text] != "":
			faults = append(faults, bold.Fault("%s", misleading[bold.Text]))
		case !l.has(bold.Text):
			faults = append(faults, bold.Fault("is bold, but is neither a label of the app nor a run-in heading"))
		}
	}
	return faults
}

func TestBoldTextIsALabelOfTheApp(t *testing.T) {
	app := &labels{fixed: make(map[string]bool)}
	for _, file := range prose.Files(t, dictionaries) {
		app.add(prose.Read(t, file).Text)
	}
	for text := range misleading {
		assert.True(t, app.has(text), "the app no longer shows %q: remove it from the list", text)
	}
	check := prose.Check(app.check)
	check.Try(t, "docs/operate/sso.md", prose.Examples{
		"Open **Server settings** → **Members**.":   "",
		"Press **Continue with Keycloak**.":         "",
		"- **Any heading.** Text\n\n| **Term** | |": "",

		"Disable it under **People**.":       "People",
		"Open **Server Settings**.":          "Server Settings",
		"Press **Continue with a passcode**": "Continue with a passcode",
		"- **Sever settings** has it.":       "Sever settings",
	})
	check.Run(t, prose.Current(t), nil)
}
