package settings

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"
)

// aliasOf returns the earlier name of a renamed setting, or "".
func aliasOf(setting string) string {
	if flag := flags()[setting]; flag != nil && len(flag.Aliases) > 0 {
		return flag.Aliases[0]
	}
	return ""
}

// flagNamed returns the flag with a name or alias, or nil.
func flagNamed(name string) *kong.Flag {
	for setting, flag := range flags() {
		if name != "" && (name == setting || name == aliasOf(setting)) {
			return flag
		}
	}
	return nil
}

// eitherName reads a setting from one source by its name and by its alias. It returns the value and the name that has
// it, or an error if the two names have different values. get returns "" for an unset name, and spell returns a name
// as the source writes it.
func eitherName(setting string, get, spell func(name string) string) (value, name string, err error) {
	value, alias := get(setting), aliasOf(setting)
	if alias == "" {
		return value, setting, nil
	}
	aliased := get(alias)
	switch {
	case value == "" && aliased != "":
		return aliased, alias, nil
	case aliased != "" && aliased != value:
		return "", "", fmt.Errorf("%s is %q but its alias %s is %q: remove one of them",
			spell(setting), value, spell(alias), aliased)
	}
	return value, setting, nil
}

// BeforeResolve is a kong hook. It rejects a command line on which a setting and its alias have different values, where
// kong would silently use the last.
func (*Server) BeforeResolve(ctx *kong.Context) error {
	given := make(map[string]string)
	for i, arg := range ctx.Args {
		name, value, hasValue := strings.Cut(arg, "=")
		if !hasValue && i+1 < len(ctx.Args) {
			value = ctx.Args[i+1]
		}
		given[name] = value
	}
	spell := func(name string) string { return "--" + name }
	for _, flag := range ctx.Flags() {
		if aliasOf(flag.Name) == "" {
			continue
		}
		get := func(name string) string { return normalize(flag, given[spell(name)]) }
		if _, _, err := eitherName(flag.Name, get, spell); err != nil {
			return err
		}
	}
	return nil
}
