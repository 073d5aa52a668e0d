package manual

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
)

// Page returns the man page in the macros of man(7). describe returns the help of a flag.
func Page(root *kong.Node, version string, date time.Time, describe func(*kong.Value) string) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH HUBBUB 1 %s \"Hubbub %s\" \"User Commands\"\n", date.UTC().Format(time.DateOnly),
		roff(version))
	b.WriteString(pageStart)
	documented := make(map[string]string) // the first command with a list of flags, by that list
	for _, n := range commands(root) {
		if len(n.Children) > 0 {
			continue
		}
		usage := []string{pathOf(n)}
		for _, argument := range n.Positional {
			usage = append(usage, strings.ToUpper(argument.Name))
		}
		fmt.Fprintf(&b, ".SS \"%s\"\n%s\n", roff(strings.Join(usage, " ")), roff(n.Help))
		for _, argument := range n.Positional {
			fmt.Fprintf(&b, ".TP\n.I %s\n%s\n", roff(strings.ToUpper(argument.Name)), roff(argument.Help))
		}
		flags := pageFlags(flagsOf(n), describe)
		if same, known := documented[flags]; known &&
			slices.ContainsFunc(n.Flags, func(f *kong.Flag) bool { return f.Group != nil }) {
			fmt.Fprintf(&b, "It takes the flags of\n.BR \"%s\" .\n", roff(same))
			continue
		}
		documented[flags] = pathOf(n)
		b.WriteString(flags)
	}
	return b.String() + pageEnd
}

func pageFlags(flags []*kong.Flag, describe func(*kong.Value) string) string {
	var b strings.Builder
	group := ""
	for _, f := range flags {
		if f.Group != nil && f.Group.Title != group {
			group = f.Group.Title
			fmt.Fprintf(&b, ".PP\n.B %s\n", roff(group))
		}
		value := ""
		if !f.IsBool() {
			value = `=\fI` + roff(f.FormatPlaceHolder()) + `\fR`
		}
		fmt.Fprintf(&b, ".TP\n\\fB%s\\fR%s\n%s\n", roff("--"+f.Name), value, roff(describe(f.Value)))
	}
	return b.String()
}

// roff escapes text as groff_man_style(7) describes, and keeps the page in ASCII.
func roff(text string) string {
	var b strings.Builder
	for i, r := range text {
		escape, special := map[rune]string{'\\': `\e`, '-': `\-`, '"': `\(dq`, '\'': `\(aq`, '~': `\(ti`, '^': `\(ha`, '`': `\(ga`, '\n': " ", '…': "..."}[r]
		switch {
		case special:
			b.WriteString(escape)
		case r == '.' && i == 0:
			b.WriteString(`\&.`)
		case r > '~':
			fmt.Fprintf(&b, `\[u%04X]`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

const pageStart = `.nh
.ad l
.SH NAME
hubbub \- self\-hosted WebRTC voice\-room server
.SH SYNOPSIS
.B hubbub
.I command
.RI [ flags ]
.SH DESCRIPTION
Hubbub serves voice rooms, video calls and chat to web browsers.
The same binary contains the server and the tools to operate it.
.PP
Each flag of
.B hubbub serve
is also an environment variable, and a key in the YAML file of
.BR \-\-config .
Flags override the environment, which overrides the file.
.SH COMMANDS
`

const pageEnd = `.SH FILES
.TP
.I /etc/hubbub/hubbub.yaml
Settings of the systemd service.
.TP
.I /var/lib/hubbub
Data folder of the systemd service.
.TP
.I /usr/share/doc/hubbub/docs
The full manual, if installed from the Debian package.
.SH EXIT STATUS
.TP
.B 0
Success.
.TP
.B 1
Failure.
.TP
.B 2
Invalid usage.
.TP
.B 78
Invalid configuration, for
.B serve
and
.BR config .
`
