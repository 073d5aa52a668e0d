package prose

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Fault is a name that a page gets wrong. Its Text is the name.
type Fault struct {
	Fragment

	Problem string
}

// Fault returns a fault of the fragment. The problem continues a sentence that begins with its text.
func (f Fragment) Fault(problem string, args ...any) Fault {
	return Fault{f, fmt.Sprintf(problem, args...)}
}

// Check returns the faults of a page.
type Check func(Page) []Fault

// Exceptions are names that a check takes for Hubbub's although they are not, each with what it really is.
type Exceptions map[string]string

// Run fails the test for each fault of the pages that is no exception, and for each exception that is not needed.
func (check Check) Run(t testing.TB, pages []Page, exceptions Exceptions) {
	t.Helper()
	var faults []Fault
	for _, page := range pages {
		faults = append(faults, check(page)...)
	}
	Report(t, faults, exceptions)
}

// Report is [Check.Run] for faults that have been found already.
func Report(t testing.TB, faults []Fault, exceptions Exceptions) {
	t.Helper()
	for _, message := range messages(faults, exceptions) {
		t.Error(message)
	}
}

func messages(faults []Fault, exceptions Exceptions) (all []string) {
	unused := maps.Clone(exceptions)
	for _, fault := range faults {
		delete(unused, fault.Text)
		if exceptions[fault.Text] == "" {
			all = append(all, fmt.Sprintf("%s: %q %s", fault.Position(), fault.Text, fault.Problem))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		all = append(all, fmt.Sprintf("no page needs the exception %q: remove it", name))
	}
	return all
}

// Examples are texts of a page, each with the one name that is wrong in it, or "" if it is correct.
type Examples map[string]string

// Try tests the check itself, with each example as the text of a file.
func (check Check) Try(t testing.TB, file string, examples Examples) {
	t.Helper()
	for text, wrong := range examples {
		var want, got []string
		if wrong != "" {
			want = []string{wrong}
		}
		for _, fault := range check(Parse(file, text)) {
			got = append(got, fault.Text)
		}
		assert.Equal(t, want, got, "faults of the example %q", text)
	}
}
