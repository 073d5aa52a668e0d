package video

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSpareCopiesUseOnlyWhatTheLayersLeave(t *testing.T) {
	for budget, want := range map[int]int{1_200_000: 0, 1_400_000: 1, 1_500_000: 2, 9_000_000: 2} {
		assert.Equal(t, want, spareCopies(0.15, budget, 1_000_000), "budget %d", budget)
	}
}
