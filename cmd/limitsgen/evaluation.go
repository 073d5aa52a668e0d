package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
	"time"
)

const (
	modulePrefix = "hubbub/"
	// maxDepth ends the evaluation of constants that are defined by each other.
	maxDepth = 32
)

// evaluation is the context of one expression.
type evaluation struct {
	constants *constants
	source    string
	imports   map[string]string
	depth     int
}

func (e evaluation) evaluate(expression ast.Expr) (constant.Value, error) {
	switch x := expression.(type) {
	case *ast.BasicLit:
		if x.Kind == token.INT || x.Kind == token.FLOAT {
			return constant.MakeFromLiteral(x.Value, x.Kind, 0), nil
		}
	case *ast.ParenExpr:
		return e.evaluate(x.X)
	case *ast.Ident:
		return e.named(e.source, x.Name)
	case *ast.SelectorExpr:
		return e.selected(x)
	case *ast.BinaryExpr:
		return e.binary(x)
	}
	return nil, e.unsupported(expression)
}

func (e evaluation) unsupported(expression ast.Expr) error {
	return fmt.Errorf("cannot evaluate %s in %s", types.ExprString(expression), e.source)
}

func (e evaluation) named(source, name string) (constant.Value, error) {
	names, err := e.constants.scopeOf(source)
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", name, err)
	}
	found := names[name]
	switch {
	case len(found) == 0:
		return nil, fmt.Errorf("%s has no constant %s", source, name)
	case len(found) > 1:
		return nil, fmt.Errorf("%s defines %s more than once", source, name)
	case e.depth == maxDepth:
		return nil, fmt.Errorf("%s in %s depends on itself", name, source)
	}
	inner := evaluation{constants: e.constants, source: source, imports: found[0].imports, depth: e.depth + 1}
	return inner.evaluate(found[0].value)
}

// selected evaluates a field of a function's result, a constant of another package or a unit of time.
func (e evaluation) selected(x *ast.SelectorExpr) (constant.Value, error) {
	if _, isCall := x.X.(*ast.CallExpr); isCall {
		return e.named(e.source, types.ExprString(x))
	}
	importPath := e.imports[types.ExprString(x.X)]
	if folder, isOurs := strings.CutPrefix(importPath, modulePrefix); isOurs {
		return e.named(folder, x.Sel.Name)
	}
	units := map[string]time.Duration{
		"Microsecond": time.Microsecond,
		"Millisecond": time.Millisecond,
		"Second":      time.Second,
		"Minute":      time.Minute,
		"Hour":        time.Hour,
	}
	length, isUnit := units[x.Sel.Name]
	if importPath != "time" || !isUnit {
		return nil, e.unsupported(x)
	}
	return constant.MakeInt64(int64(length)), nil
}

func (e evaluation) binary(x *ast.BinaryExpr) (constant.Value, error) {
	left, err := e.evaluate(x.X)
	if err != nil {
		return nil, err
	}
	right, err := e.evaluate(x.Y)
	if err != nil {
		return nil, err
	}
	areIntegers := left.Kind() == constant.Int && right.Kind() == constant.Int
	isDivision := x.Op == token.QUO && constant.Sign(right) != 0
	switch {
	case x.Op == token.ADD, x.Op == token.SUB, x.Op == token.MUL:
		return constant.BinaryOp(left, x.Op, right), nil
	case isDivision && areIntegers:
		return constant.BinaryOp(left, token.QUO_ASSIGN, right), nil // go/constant's integer division
	case isDivision:
		return constant.BinaryOp(left, token.QUO, right), nil
	case x.Op == token.SHL && areIntegers:
		if bits, isValid := constant.Uint64Val(right); isValid {
			return constant.Shift(left, token.SHL, uint(bits)), nil
		}
	}
	return nil, e.unsupported(x)
}
