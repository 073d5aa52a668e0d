package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// maxMethods limits the methods that one type declares. A type with more has several jobs.
const maxMethods = 80

// methodAllowances are the types that were larger before there was a limit. Lower these numbers; never raise them.
func methodAllowances() map[string]int {
	return map[string]int{
		"hubbub/room.Room":                       94,
		"hubbub/room/live.Rooms":                 96,
		"hubbub/room/live.liveRoom":              101,
		"hubbub/service/media/broadcast.Service": 83,
	}
}

// checkMethods reports types with too many methods.
func checkMethods(packages []*pkg) (violations []string) {
	counts := make(map[string]int)
	for _, p := range packages {
		for _, file := range p.files {
			for _, declaration := range file.Decls {
				if f, is := declaration.(*ast.FuncDecl); is && f.Recv != nil {
					receiver := strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
					counts[p.ImportPath+"."+receiver]++
				}
			}
		}
	}
	allowances := methodAllowances()
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if limit := max(maxMethods, allowances[name]); counts[name] > limit {
			violations = append(violations,
				fmt.Sprintf("%s has %d methods, over the limit of %d: split it by job", name, counts[name], limit))
		}
	}
	return violations
}
