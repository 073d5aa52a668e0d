package main

import (
	"go/ast"
	"go/types"
	"strings"
)

// checkSeats reports type assertions on a seat in a service. They still compile after a method was renamed, and then
// panic.
func checkSeats(packages []*pkg) (violations []string) {
	for _, p := range packages {
		if serviceOf(p.ImportPath) == "" {
			continue
		}
		for _, file := range p.files {
			for n := range ast.Preorder(file) {
				assertion, is := n.(*ast.TypeAssertExpr)
				if is && strings.HasSuffix(strings.ToLower(types.ExprString(assertion.X)), "seat") {
					violations = append(violations, p.ImportPath+" asserts a seat's type: add SeatOf to its Config")
				}
			}
		}
	}
	return violations
}
