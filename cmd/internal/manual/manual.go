// Package manual generates the man page and the shell completion scripts from the declared commands and flags.
package manual

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// commands returns root and all visible commands below it, parents first.
func commands(root *kong.Node) []*kong.Node {
	all := []*kong.Node{root}
	for _, child := range subcommands(root) {
		all = append(all, commands(child)...)
	}
	return all
}

func subcommands(n *kong.Node) []*kong.Node {
	return slices.DeleteFunc(slices.Clone(n.Children), func(child *kong.Node) bool { return child.Hidden })
}

// pathOf returns the words that invoke a command, as in "hubbub account create".
func pathOf(n *kong.Node) string {
	if n.Parent == nil {
		return n.Name
	}
	return pathOf(n.Parent) + " " + n.Name
}

// flagsOf returns the visible flags of a command, including those of its default subcommand.
func flagsOf(n *kong.Node) []*kong.Flag {
	flags := slices.Clone(n.Flags)
	if n.DefaultCmd != nil {
		flags = append(flags, n.DefaultCmd.Flags...)
	}
	return slices.DeleteFunc(flags, func(f *kong.Flag) bool { return f.Hidden })
}

// summary returns the first sentence of a help text.
func summary(help string) string {
	first, _, _ := strings.Cut(help, ". ")
	return strings.TrimSuffix(first, ".")
}

// values is what can be completed for a flag or an argument.
type values struct {
	words   []string
	files   bool
	folders bool
}

func valuesOf(v *kong.Value) values {
	if v.Enum != "" {
		return values{words: v.EnumSlice()}
	}
	kind := strings.ToUpper(v.Name)
	if v.Flag != nil {
		kind = v.Flag.PlaceHolder
	}
	return values{files: kind == "FILE", folders: kind == "FOLDER"}
}

// argumentsOf returns what can be completed for a command's first argument.
func argumentsOf(n *kong.Node) values {
	if len(n.Positional) == 0 {
		return values{}
	}
	return valuesOf(n.Positional[0])
}
