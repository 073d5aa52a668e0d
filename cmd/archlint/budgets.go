package main

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	// The size of a service's compiled archive is a measure of its compile time. It jumps when the service can reach a
	// large type. The budgets are in bytes, for the flags of the Makefile.
	maxMedianArchive = 2_000_000
	maxArchive       = 8_000_000
	// maxSignalingImports limits the project's packages that signaling imports.
	maxSignalingImports = 20
)

// checkBudgets reports services that have grown too large, and a signaling package that knows too much.
func checkBudgets(packages []*pkg) (violations []string) {
	services := servicesBySize(packages)
	for _, p := range services {
		if p.size > maxArchive {
			violations = append(violations, fmt.Sprintf("the archive of %s has %.1f MB, over the budget of %.0f MB",
				p.ImportPath, megabytes(p.size), megabytes(maxArchive)))
		}
	}
	if len(services) > 0 {
		if median := services[len(services)/2].size; median > maxMedianArchive {
			violations = append(violations, fmt.Sprintf(
				"the median archive of a service has %.1f MB, over the budget of %.0f MB; -sizes lists them",
				megabytes(median), megabytes(maxMedianArchive)))
		}
	}
	for _, p := range packages {
		own := slices.DeleteFunc(slices.Clone(p.Imports),
			func(imported string) bool { return !within(imported, "hubbub") })
		if p.ImportPath == "hubbub/signaling" && len(own) > maxSignalingImports {
			violations = append(violations, fmt.Sprintf(
				"signaling imports %d of the project's packages, over the budget of %d", len(own), maxSignalingImports))
		}
	}
	return violations
}

// servicesBySize returns the top package of each service, smallest first.
func servicesBySize(packages []*pkg) []*pkg {
	services := slices.DeleteFunc(slices.Clone(packages), func(p *pkg) bool {
		return serviceOf(p.ImportPath) != p.ImportPath
	})
	slices.SortFunc(services, func(a, b *pkg) int { return cmp.Compare(a.size, b.size) })
	return services
}

func megabytes(size int64) float64 { return float64(size) / 1e6 }
