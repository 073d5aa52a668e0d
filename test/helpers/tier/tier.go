// Package tier leaves a test to a later tier than that of its package, which test/tiers lists.
//
// The variable TEST_TIER names the tier that runs: core for `make test`, ci for `.ci/run`, and all for `make test-all`.
// Without it, every test runs. It is a variable and not a flag, so that `go test` reuses the result of an earlier tier
// for a package that never reads it.
package tier

import (
	"os"
	"testing"
)

// CI leaves a test out of `make test`. Use it if the test takes seconds of CPU time, or needs another program.
func CI(t testing.TB) {
	t.Helper()
	if Choose(t, true, false, false) {
		t.Skip("left to .ci/run; TIER=ci runs it")
	}
}

// All leaves a test to `make test-all`. Use it for the slow tests of frozen features, and for those with S3, SIP
// programs or reverse proxies.
func All(t testing.TB) {
	t.Helper()
	if Choose(t, true, true, false) {
		t.Skip("left to make test-all; TIER=all runs it")
	}
}

// Choose returns the value for the tier that runs, such as the number of cases that a generated test tries.
func Choose[T any](t testing.TB, core, ci, all T) T {
	t.Helper()
	switch name := os.Getenv("TEST_TIER"); name {
	case "core":
		return core
	case "ci":
		return ci
	case "all", "":
		return all
	default:
		t.Fatalf("TEST_TIER is %q, but must be core, ci or all", name)
		return all
	}
}
