package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"io/fs"
	"strings"
)

// definition is an unevaluated expression.
type definition struct {
	value   ast.Expr
	imports map[string]string // the import paths of its file, by package name
}

// scope holds the definitions of a source by name. A name has several if it depends on the platform.
type scope map[string][]definition

// constants evaluates the constants of a repository. It reads a source on first use.
type constants struct {
	repository fs.FS
	scopes     map[string]scope // by source
}

func newConstants(repository fs.FS) *constants {
	return &constants{repository: repository, scopes: make(map[string]scope)}
}

// lookUp evaluates an expression in the scope of a source. The result must be a positive integer.
func (c *constants) lookUp(source, expression string) (int64, error) {
	parsed, err := parser.ParseExpr(expression)
	if err != nil {
		return 0, fmt.Errorf("parse %q: %w", expression, err)
	}
	value, err := evaluation{constants: c, source: source}.evaluate(parsed)
	if err != nil {
		return 0, err
	}
	n, isInteger := constant.Int64Val(constant.ToInt(value))
	if !isInteger || n <= 0 {
		return 0, fmt.Errorf("%s in %s is %s, not a positive integer", expression, source, value)
	}
	return n, nil
}

func (c *constants) scopeOf(source string) (scope, error) {
	if known, isRead := c.scopes[source]; isRead {
		return known, nil
	}
	read := readGoPackage
	if strings.HasSuffix(source, ".ts") {
		read = readTypeScript
	}
	found, err := read(c.repository, source)
	if err != nil {
		return nil, err
	}
	c.scopes[source] = found
	return found, nil
}
