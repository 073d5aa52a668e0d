package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// checkCycles reports services that import each other. The compiler allows that through their subpackages.
func checkCycles(packages []*pkg) (violations []string) {
	imports := make(map[string][]string)
	for _, p := range packages {
		for _, imported := range p.Imports {
			from, to := serviceOf(p.ImportPath), serviceOf(imported)
			if from != "" && to != "" && from != to && !slices.Contains(imports[from], to) {
				imports[from] = append(imports[from], to)
			}
		}
	}
	done := make(map[string]bool)
	var visit func(path []string, service string)
	visit = func(path []string, service string) {
		if i := slices.Index(path, service); i >= 0 {
			cycle := strings.Join(path[i:], " → ")
			violations = append(violations, fmt.Sprintf("services import each other: %s → %s", cycle, service))
			return
		}
		if done[service] {
			return
		}
		for _, next := range imports[service] {
			visit(append(path, service), next)
		}
		done[service] = true
	}
	for _, service := range slices.Sorted(maps.Keys(imports)) {
		visit(nil, service)
	}
	return violations
}

// sipAdapter is the only service package that speaks SIP. The Redis adapters are not among the loaded packages.
const sipAdapter = "hubbub/service/media/phone/trunk"

// checkAdapters reports packages that depend on go-redis or sipgo, even indirectly. Only cmd/hubbub connects their
// adapters.
func checkAdapters(packages []*pkg) (violations []string) {
	for _, p := range packages {
		for _, library := range []string{"github.com/redis/go-redis", "github.com/emiago/sipgo"} {
			dependsOn := slices.ContainsFunc(p.Deps, func(dep string) bool { return within(dep, library) })
			if dependsOn && p.ImportPath != sipAdapter {
				violations = append(violations, fmt.Sprintf(
					"%s depends on %s: declare an interface, and pass the adapter from cmd/hubbub", p.ImportPath,
					library))
			}
		}
	}
	return violations
}
