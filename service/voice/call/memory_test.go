package call_test

import (
	"testing"
	"time"

	"hubbub/service/voice/call"
	"hubbub/test/helpers/callsuite"
)

func TestMemoryCalls(t *testing.T) {
	callsuite.Run(t, func(_ *testing.T, limits call.Limits, now func() time.Time) call.Store {
		return call.NewMemoryStore(limits, now)
	})
}

func TestMemoryCallTransitionsConcurrently(t *testing.T) {
	t.Parallel()
	callsuite.RunConcurrent(t, func() []call.Store {
		return []call.Store{call.NewMemoryStore(call.DefaultLimits(time.Hour), time.Now)}
	})
}
