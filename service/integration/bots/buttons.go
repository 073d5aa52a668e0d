package bots

import (
	"regexp"
	"slices"
	"strings"
)

// The syntax of buttons and code follows web/app/src/text/markdown.ts: every button that the web app
// shows can be pressed, and a link in code, where a bot may quote a user, cannot.
var (
	button    = regexp.MustCompile(`\[[^\][\n]{1,80}\]\((/[\p{L}\p{M}\p{N}_-]{1,32}(?: [^()\n]{0,200})?)\)`)
	backticks = regexp.MustCompile("`+")
	quote     = regexp.MustCompile(`^\s{0,3}>+(?:\s|$)`)
	// emoticons matches the text between two faces such as (´・ω・`), which is not code.
	emoticons = regexp.MustCompile(`^[^()]*\).*\([^()]*$`)
)

// hasButton reports whether a post has a button for a command with these arguments.
func hasButton(post, name, arguments string) bool {
	for _, line := range outsideCodeBlocks(post) {
		for _, text := range outsideCodeSpans(line) {
			for _, match := range button.FindAllStringSubmatch(text, -1) {
				if n, a, _ := parseCommand(match[1]); n == name && a == arguments {
					return true
				}
			}
		}
	}
	return false
}

// outsideCodeSpans returns the parts of a line that are not between equal runs of backticks.
func outsideCodeSpans(line string) (parts []string) {
	runs, from := backticks.FindAllStringIndex(line, -1), 0
	for len(runs) > 0 {
		open := runs[0]
		runs = runs[1:]
		i := slices.IndexFunc(runs, func(run []int) bool { return run[1]-run[0] == open[1]-open[0] })
		if i < 0 {
			continue
		}
		if code := line[open[1]:runs[i][0]]; strings.TrimSpace(code) != "" && !emoticons.MatchString(code) {
			parts, from = append(parts, line[from:open[0]]), runs[i][1]
		}
		runs = runs[i+1:]
	}
	return append(parts, line[from:])
}

// outsideCodeBlocks returns the lines, and parts of lines, that are not in a fenced code block. A block
// without a closing fence counts if its opening fence starts a line.
func outsideCodeBlocks(text string) (outside []string) {
	lines := strings.Split(text, "\n")
	for len(lines) > 0 {
		line := lines[0]
		lines = lines[1:]
		at, fence := openFence(line)
		if fence == "" || quote.MatchString(line) {
			outside = append(outside, line)
			continue
		}
		end := slices.IndexFunc(lines, func(l string) bool { _, closes := afterFence(l, fence); return closes })
		switch {
		case end >= 0:
			outside = append(outside, line[:at])
			lines = lines[end:]
			lines[0], _ = afterFence(lines[0], fence)
		case strings.TrimSpace(line[:at]) == "":
			return outside
		default:
			outside = append(outside, line)
		}
	}
	return outside
}

// openFence returns the run of three or more backticks that a line leaves open, or "".
func openFence(line string) (at int, fence string) {
	for _, run := range backticks.FindAllStringIndex(line, -1) {
		switch marks := line[run[0]:run[1]]; {
		case fence == "" && len(marks) >= len("```"):
			at, fence = run[0], marks
		case marks == fence:
			fence = ""
		}
	}
	return at, fence
}

// afterFence reports whether a line starts or ends with a fence, and returns what follows the fence.
func afterFence(line, fence string) (rest string, closes bool) {
	line = strings.TrimSpace(line)
	if rest, found := strings.CutPrefix(line, fence); found && !strings.HasPrefix(rest, "`") {
		return rest, true
	}
	before, found := strings.CutSuffix(line, fence)
	return "", found && !strings.HasSuffix(before, "`")
}
