// Command archlint checks the rules of docs/contribute/architecture.md that an import linter cannot express: services
// form no cycle, hold no other service's structs and assert no seat's type, heavy libraries stay behind their adapters,
// and service packages and types stay small. `make lint` runs it in the repository's root.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
)

func main() {
	sizes := flag.Bool("sizes", false, "also print the archive size of each service")
	flag.Parse()
	if err := run(context.Background(), *sizes); err != nil {
		fmt.Fprintln(os.Stderr, "archlint:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, printSizes bool) error {
	packages, err := load(ctx)
	if err != nil {
		return err
	}
	if printSizes {
		for _, p := range servicesBySize(packages) {
			fmt.Printf("%5.1f MB  %s\n", megabytes(p.size), p.ImportPath)
		}
	}
	violations := slices.Concat(
		checkCycles(packages), checkFields(packages), checkSeats(packages), checkAdapters(packages),
		checkBudgets(packages), checkMethods(packages),
	)
	for _, v := range violations {
		fmt.Println(v)
	}
	if len(violations) > 0 {
		return fmt.Errorf("%d violations; see Layers in docs/contribute/architecture.md", len(violations))
	}
	return nil
}
