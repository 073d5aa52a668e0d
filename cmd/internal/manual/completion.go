package manual

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"
)

// shellQuote quotes text for bash and zsh.
func shellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// withAliases adds a copy of each flag for each of its aliases.
func withAliases(flags []*kong.Flag) (all []*kong.Flag) {
	for _, f := range flags {
		all = append(all, f)
		for _, name := range f.Aliases {
			alias, value := *f, *f.Value
			value.Name, alias.Value = name, &value
			all = append(all, &alias)
		}
	}
	return all
}

// Bash returns a completion script that needs only bash 3.2, without the bash-completion package.
func Bash(root *kong.Node) string {
	var paths []string
	var ofFlags, ofCommands strings.Builder
	for _, n := range commands(root) {
		paths = append(paths, shellQuote(pathOf(n)))
		arguments := argumentsOf(n)
		for _, child := range subcommands(n) {
			arguments.words = append(arguments.words, child.Name)
		}
		var flags []string
		for _, f := range withAliases(flagsOf(n)) {
			flags = append(flags, "--"+f.Name)
			if !f.IsBool() {
				fmt.Fprintf(&ofFlags, "    %s) %s; return ;;\n", shellQuote(pathOf(n)+" --"+f.Name),
					bashReply(valuesOf(f.Value)))
			}
		}
		fmt.Fprintf(&ofCommands, "    %s) if [[ $cur == -* ]]; then %s; else %s; fi ;;\n", shellQuote(pathOf(n)),
			bashReply(values{words: flags}), bashReply(arguments))
	}
	return fmt.Sprintf(`# bash completion for hubbub
_hubbub_reply() {
  local word
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen "$@" -- "$cur")
  [[ $1 == -W ]] || compopt -o filenames 2>/dev/null
}
_hubbub() {
  local cur=${COMP_WORDS[COMP_CWORD]} flag=${COMP_WORDS[COMP_CWORD-1]} command=hubbub word
  COMPREPLY=()
  # "=" is a word of its own (COMP_WORDBREAKS).
  if [[ $cur == = ]]; then cur=; elif [[ $flag == = ]]; then flag=${COMP_WORDS[COMP_CWORD-2]}; fi
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "$command $word" in %s) command="$command $word" ;; esac
  done
  case "$command $flag" in
%s  esac
  case $command in
%s  esac
}
complete -F _hubbub hubbub
`, strings.Join(paths, "|"), &ofFlags, &ofCommands)
}

func bashReply(v values) string {
	switch {
	case v.files:
		return "_hubbub_reply -f"
	case v.folders:
		return "_hubbub_reply -d"
	case len(v.words) > 0:
		return "_hubbub_reply -W " + shellQuote(strings.Join(v.words, " "))
	}
	return ":"
}

// Zsh returns a completion function, which works both in $fpath and when sourced. See zshcompsys(1), _arguments.
func Zsh(root *kong.Node) string {
	var b strings.Builder
	b.WriteString("#compdef hubbub\n")
	function := func(n *kong.Node) string { return "_" + strings.ReplaceAll(pathOf(n), " ", "_") }
	bracketed := strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, ":", `\:`)
	for _, n := range commands(root) {
		fmt.Fprintf(&b, "%s() {\n  local curcontext=$curcontext state line\n  _arguments -C", function(n))
		for _, f := range withAliases(flagsOf(n)) {
			spec := "--" + f.Name + "[" + bracketed.Replace(summary(f.Help)) + "]"
			if !f.IsBool() {
				spec = strings.Replace(spec, "[", "=[", 1) + ":" + f.Name + ":" + zshAction(valuesOf(f.Value))
			}
			if f.IsSlice() {
				spec = "*" + spec
			}
			b.WriteString(" \\\n    " + shellQuote(spec))
		}
		children := subcommands(n)
		if len(children) == 0 {
			action := zshAction(argumentsOf(n))
			if action == " " {
				action = "()" // " " shows a message, which keeps flags from being inserted
			}
			fmt.Fprintf(&b, " \\\n    %s\n}\n", shellQuote("*:argument:"+action))
			continue
		}
		b.WriteString(
			" \\\n    '1: :->command' '*:: :->rest' && return\n  case $state:$line[1] in\n    command:*)\n      local -a names=(",
		)
		for _, child := range children {
			b.WriteString("\n        " + shellQuote(child.Name+":"+summary(child.Help)))
		}
		b.WriteString(")\n      _describe command names ;;\n")
		for _, child := range children {
			fmt.Fprintf(&b, "    rest:%s) %s ;;\n", child.Name, function(child))
		}
		b.WriteString("  esac\n}\n")
	}
	return b.String() + "if [[ $funcstack[1] == _hubbub ]]; then _hubbub \"$@\"; else compdef _hubbub hubbub; fi\n"
}

func zshAction(v values) string {
	switch {
	case v.files:
		return "_files"
	case v.folders:
		return "_files -/"
	case len(v.words) > 0:
		return "(" + strings.Join(v.words, " ") + ")"
	}
	return " "
}

// Fish returns completions for fish (https://fishshell.com/docs/current/cmds/complete.html).
func Fish(root *kong.Node) string {
	quote := func(text string) string { return "'" + strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(text) + "'" }
	var paths []string
	var rules strings.Builder
	for _, n := range commands(root) {
		paths = append(paths, quote(pathOf(n)))
		rule := "complete -c hubbub -n " + quote("__hubbub_in "+pathOf(n))
		for _, child := range subcommands(n) {
			fmt.Fprintf(&rules, "%s -a %s -d %s\n", rule, child.Name, quote(summary(child.Help)))
		}
		if arguments := fishValues(argumentsOf(n)); arguments != "" {
			fmt.Fprintf(&rules, "%s%s\n", rule, arguments)
		}
		for _, f := range withAliases(flagsOf(n)) {
			value := ""
			if !f.IsBool() {
				value = " -x" + fishValues(valuesOf(f.Value))
			}
			fmt.Fprintf(&rules, "%s -l %s%s -d %s\n", rule, f.Name, strings.Replace(value, "-x -F", "-r -F", 1),
				quote(summary(f.Help)))
		}
	}
	return fmt.Sprintf(`# fish completion for hubbub
function __hubbub_in
    set -l path hubbub
    for word in (commandline -opc)[2..-1]
        if contains -- "$path $word" %s
            set path "$path $word"
        end
    end
    test "$path" = "$argv"
end
complete -c hubbub -f
%s`, strings.Join(paths, " "), &rules)
}

func fishValues(v values) string {
	switch {
	case v.files:
		return " -F"
	case v.folders:
		return " -a '(__fish_complete_directories (commandline -ct | string replace -r -- \"^-[^=]*=\" \"\"))'"
	case len(v.words) > 0:
		return " -a '" + strings.Join(v.words, " ") + "'"
	}
	return ""
}
