// Package prose parses the repository's Markdown pages, for tests that compare what they name with the product.
//
// It knows the Markdown that these pages use: fenced blocks, code spans, bold text, inline links and ATX headings.
package prose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Fragment is a piece of a file.
type Fragment struct {
	File string // relative to the repository's root, with slashes
	Line int    // where Text begins, from 1
	Text string
}

// Position returns FILE:LINE.
func (f Fragment) Position() string { return fmt.Sprintf("%s:%d", f.File, f.Line) }

// Find returns the matches of a pattern, or of its first group if it has one.
func (f Fragment) Find(pattern *regexp.Regexp) (found []Fragment) {
	group := 2 * min(pattern.NumSubexp(), 1)
	for _, at := range pattern.FindAllStringSubmatchIndex(f.Text, -1) {
		found = append(found, f.slice(at[group], at[group+1]))
	}
	return found
}

// With returns the fragment with another text.
func (f Fragment) With(text string) Fragment { return Fragment{f.File, f.Line, text} }

func (f Fragment) slice(from, to int) Fragment {
	return Fragment{f.File, f.Line + strings.Count(f.Text[:from], "\n"), f.Text[from:to]}
}

// unwrapped joins the lines of a fragment that a paragraph's line breaks have split.
func (f Fragment) unwrapped() Fragment { return f.With(strings.Join(strings.Fields(f.Text), " ")) }

// Block is the content of a fenced block, without the fence's indentation.
type Block struct {
	Fragment

	Language string
}

// Bold is text between double asterisks.
type Bold struct {
	Fragment

	// Leading is true at the beginning of a paragraph, a list item or a table's row.
	Leading bool
	// Heading is true for leading text that ends with a full stop or colon, or is in a table.
	Heading bool
}

// Page is a parsed Markdown file. Its Fragment is the whole text.
type Page struct {
	Fragment

	Blocks []Block
	Spans  []Fragment
	Bold   []Bold
	// Links are the targets of links and images.
	Links []Fragment
	// Anchors are the names that may follow # in a link to the page.
	Anchors map[string]bool
}

var (
	fence = regexp.MustCompile("(?ms)^( *)```(\\w*)[^\n]*\n((?:[^\n]*\n)*?) *```$")
	// A span may be wrapped, but not across an empty line.
	span    = regexp.MustCompile("``([^\n]+?)``|`((?:[^`\n]|\n[^`\n])+\n?)`")
	comment = regexp.MustCompile(`(?s)<!--.*?-->`)
	bold    = regexp.MustCompile(`\*\*([^*\s][^*]*)\*\*`)
	link    = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]^]+\]: +|<(?:img|a|source) [^>]*?(?:src|href|srcset)=")([^)\s"]+)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	anchor  = regexp.MustCompile(`<a (?:id|name)="([^"]+)">`)
	// unslugged is what GitHub leaves out of a heading's anchor.
	unslugged = regexp.MustCompile(`\]\([^)]*\)|[^\p{L}\p{M}\p{N}_ -]`)
	itemStart = regexp.MustCompile(`^ *(?:[-*>]|\d+\.) +$`)
)

// Parse parses the text of a page.
func Parse(file, text string) Page {
	p := Page{Fragment: Fragment{file, 1, text}, Anchors: make(map[string]bool)}
	// Code is masked as it is found, so that offsets stay valid and nothing in it is taken for markup.
	masked := []byte(text)
	for _, at := range fence.FindAllStringSubmatchIndex(text, -1) {
		content, indent := p.slice(at[6], at[7]), text[at[2]:at[3]]
		content.Text = strings.ReplaceAll("\n"+content.Text, "\n"+indent, "\n")[1:]
		p.Blocks = append(p.Blocks, Block{content, text[at[4]:at[5]]})
		mask(masked[at[0]:at[1]], ' ')
	}
	for _, at := range heading.FindAllSubmatchIndex(masked, -1) {
		p.addHeading(text[at[2]:at[3]])
	}
	for _, at := range span.FindAllIndex(masked, -1) {
		code := p.slice(at[0], at[1])
		p.Spans = append(p.Spans, code.With(strings.Trim(code.Text, "`")).unwrapped())
		mask(masked[at[0]:at[1]], '_')
	}
	for _, at := range comment.FindAllIndex(masked, -1) {
		mask(masked[at[0]:at[1]], ' ')
	}
	rest := p.With(string(masked))
	for _, at := range bold.FindAllStringSubmatchIndex(rest.Text, -1) {
		leading, heading := placeOfBold(rest.Text, at[0], at[1])
		p.Bold = append(p.Bold, Bold{p.slice(at[2], at[3]).unwrapped(), leading, heading})
	}
	for _, name := range rest.Find(anchor) {
		p.Anchors[name.Text] = true
	}
	p.Links = rest.Find(link)
	return p
}

// Code returns the page's spans and blocks.
func (p Page) Code() []Fragment {
	code := slices.Clone(p.Spans)
	for _, block := range p.Blocks {
		code = append(code, block.Fragment)
	}
	return code
}

// addHeading adds a heading's anchor. Like GitHub, it numbers repeated ones.
func (p Page) addHeading(title string) {
	slug := strings.ReplaceAll(unslugged.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
	name := slug
	for n := 1; p.Anchors[name]; n++ {
		name = fmt.Sprintf("%s-%d", slug, n)
	}
	p.Anchors[name] = true
}

// placeOfBold returns the fields of [Bold] for text[from:to], which includes the asterisks.
func placeOfBold(text string, from, to int) (leading, heading bool) {
	lineStart := strings.LastIndexByte(text[:from], '\n') + 1
	before := text[lineStart:from]
	if strings.TrimSpace(before) == "|" {
		return true, true
	}
	above := text[:max(lineStart-1, 0)]
	above = strings.TrimSpace(above[strings.LastIndexByte(above, '\n')+1:])
	leading = itemStart.MatchString(before) || strings.TrimSpace(before) == "" && (above == "" || above[0] == '#')
	ends := strings.ContainsAny(text[to-3:to-2], ".:") || strings.HasPrefix(text[to:], ":")
	return leading, leading && ends
}

// mask overwrites everything but line breaks.
func mask(text []byte, with byte) {
	for i := range text {
		if text[i] != '\n' {
			text[i] = with
		}
	}
}
