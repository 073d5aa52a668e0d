package clocks_test

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/cluster/clocks"
	"hubbub/test/helpers/logcapture"
)

type machine struct {
	*clocks.Offsets

	left   string // the name of a node that is no member
	pauses []time.Duration
	log    logcapture.Text
}

func inMachine(t *testing.T, test func(t *testing.T, m *machine)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := new(machine)
		m.Offsets = clocks.New(clocks.Config{
			Paused:   func(length time.Duration) { m.pauses = append(m.pauses, length) },
			IsMember: func(name string) bool { return name != m.left },
			Log:      slog.New(slog.NewTextHandler(&m.log, nil)),
		})
		test(t, m)
	})
}

// read has each peer report a clock that is ahead by so much.
func (m *machine) read(ahead ...time.Duration) {
	const roundTrip = 40 * time.Millisecond
	for i, d := range ahead {
		m.Observe(strconv.Itoa(i), time.Now().Add(d-roundTrip/2), roundTrip)
	}
}

func TestSkewIsTheDistanceFromTheMedian(t *testing.T) {
	const m = time.Minute
	for name, c := range map[string]struct {
		peers []time.Duration
		want  time.Duration
	}{
		"nearly equal":           {[]time.Duration{-900 * time.Millisecond}, 0},
		"the later of two":       {[]time.Duration{-2 * m}, 2 * m},
		"the earlier of two":     {[]time.Duration{2 * m}, 0},
		"the wrong one of three": {[]time.Duration{2 * m, 2 * m}, -2 * m},
		"a right one of three":   {[]time.Duration{0, -2 * m}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inMachine(t, func(t *testing.T, node *machine) {
				node.read(c.peers...)
				assert.Equal(t, c.want, node.Skew())
			})
		})
	}
}

func TestWrongClockIsLoggedOnceUntilItIsSet(t *testing.T) {
	inMachine(t, func(t *testing.T, m *machine) {
		m.read(-2 * time.Minute)
		m.read(-2 * time.Minute)
		assert.Equal(t, 1, strings.Count(m.log.String(), "peer=0 ahead_by=-2m0s"))
		m.read(0)
		assert.Contains(t, m.log.String(), "agrees again")
		assert.Zero(t, m.Skew())
		assert.Empty(t, m.pauses, "setting a clock loses no link")
	})
}

func TestLateResponseOfANodeThatHasLeftIsNoReading(t *testing.T) {
	inMachine(t, func(t *testing.T, m *machine) {
		m.read(2*time.Minute, 2*time.Minute)
		m.left = "1"
		m.Forget("1")
		m.read(2*time.Minute, 2*time.Minute)
		assert.Zero(t, m.Skew(), "of two clocks, the earlier one counts")
	})
}

func TestSlowResponseIsNoReading(t *testing.T) {
	inMachine(t, func(t *testing.T, m *machine) {
		m.Observe("0", time.Now().Add(-4*time.Second), 4*time.Second)
		assert.Zero(t, m.Skew())
	})
}

func TestPeersRevealAPauseThatHasStoppedTheClock(t *testing.T) {
	inMachine(t, func(t *testing.T, m *machine) {
		m.read(0, 0)
		m.LinkLost()
		m.read(20*time.Second, 0)
		assert.Empty(t, m.pauses, "only one clock has jumped")
		m.read(20*time.Second, 20*time.Second)
		m.LinkLost()
		assert.Equal(t, []time.Duration{20 * time.Second}, m.pauses)
	})
}
