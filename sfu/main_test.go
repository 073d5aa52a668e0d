package sfu

import (
	"flag"
	"strings"
	"testing"

	"hubbub/test/helpers/goroutines"
)

// TestMain fails if tests leak goroutines.
func TestMain(m *testing.M) {
	flag.Parse()
	// Tests that run in parallel are those that wait most of the time.
	if err := flag.Set("test.parallel", "6"); err != nil {
		panic(err)
	}
	goroutines.Main(m)
}

// TestPion runs the essential tests with the pion transport.
func TestPion(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"two people hear each other": TestTwoPeopleHearEachOther,
		"two people see each other":  TestTwoPeopleSeeEachOther,
		"slots are added":            TestSlotsAreAdded,
		"ICE restarts":               TestICERestart,
		"peers end":                  TestPeerTermination,
	} {
		t.Run(name, test)
	}
}

// transportOf returns a test's default transport.
func transportOf(t testing.TB) string {
	if strings.HasPrefix(t.Name(), "TestPion/") {
		return "pion"
	}
	return "lean"
}
