package main

import (
	"fmt"
	"go/parser"
	"io/fs"
	"regexp"
)

// typeScriptConstant matches a top-level constant that is an integer or a product of integers, which Go reads alike.
var typeScriptConstant = regexp.MustCompile(`(?m)^(?:export )?const (\w+) = (\d[\d_]*(?: \* \d[\d_]*)*);`)

// readTypeScript returns the numeric constants of a file.
func readTypeScript(repository fs.FS, file string) (scope, error) {
	text, err := fs.ReadFile(repository, file)
	if err != nil {
		return nil, err
	}
	names := make(scope)
	for _, match := range typeScriptConstant.FindAllStringSubmatch(string(text), -1) {
		name := match[1]
		value, err := parser.ParseExpr(match[2])
		if err != nil {
			return nil, fmt.Errorf("parse %s in %s: %w", name, file, err)
		}
		names[name] = append(names[name], definition{value: value})
	}
	return names, nil
}
