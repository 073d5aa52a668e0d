package bandwidth

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var (
	camera = []Layer{{0, 0, 100}, {0, 1, 150}, {1, 1, 500}, {2, 1, 1500}}
	screen = []Layer{{0, 0, 800}}
)

func chosen(a Allocation) (layers []int) {
	for _, c := range a.Choices {
		layers = append(layers, c.Layer)
	}
	return layers
}

func TestAllocatorDividesBudget(t *testing.T) {
	cameras := func(n int) (demands []Demand) {
		for i := range n {
			demands = append(demands, Demand{Slot: i, Source: uint64(i), Layers: camera})
		}
		return demands
	}
	withScreen := append(cameras(2), Demand{Slot: 7, Source: 7, Layers: screen, Priority: 1})
	for _, c := range []struct {
		name    string
		demands []Demand
		budget  int
		want    []int
		used    int
	}{
		{"nothing fits", cameras(2), 99, []int{-1, -1}, 0},
		{"one fits", cameras(2), 199, []int{1, -1}, 150},
		{"both fit", cameras(2), 200, []int{0, 0}, 200},
		{"the first gets more", cameras(2), 250, []int{1, 0}, 250},
		{"a step that does not fit is skipped", cameras(2), 660, []int{2, 1}, 650},
		{"all", cameras(2), 3000, []int{3, 3}, 3000},
		{"the screen comes first", withScreen, 900, []int{0, -1, 0}, 900},
		{"the screen does not fit", withScreen, 700, []int{2, 1, -1}, 650},
		{"all with the screen", withScreen, 5000, []int{3, 3, 0}, 3800},
		{"an unavailable layer", []Demand{{Layers: []Layer{{0, 0, 0}, {1, 0, 500}, {1, 1, 400}, {2, 1, 900}}}}, 700, []int{1}, 500},
		{"no layers", []Demand{{}}, 700, []int{-1}, 0},
		{"no demands", nil, 700, nil, 0},
		{"no budget", cameras(1), -5, []int{-1}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := NewAllocator().Allocate(time.Hour, c.budget, c.demands)
			assert.True(t, slices.Equal(chosen(got), c.want) && got.Used == c.used, "layers %v use %d, want %v and %d",
				chosen(got), got.Used, c.want, c.used)
		})
	}
}

func TestAllocatorWantedRate(t *testing.T) {
	demands := []Demand{{Slot: 0, Layers: camera}, {Slot: 1, Layers: screen}}
	a := NewAllocator()
	wanted := a.Allocate(0, 100, demands).Wanted
	assert.GreaterOrEqual(t, wanted, 2300)
	var last Allocation
	for now := time.Duration(0); now < 3*time.Second; now += 100 * time.Millisecond {
		last = a.Allocate(now, wanted, demands)
	}
	assert.Equal(t, 2300, last.Used)
	assert.Zero(t, a.Allocate(4*time.Second, 100, nil).Wanted)
}

// play calls Allocate every 100 ms for span and returns the final layers.
func play(a *Allocator, now *time.Duration, span time.Duration, budget int, demands []Demand) []int {
	var layers []int
	for end := *now + span; *now < end; *now += 100 * time.Millisecond {
		layers = chosen(a.Allocate(*now, budget, demands))
	}
	return layers
}

func TestAllocatorDowngradesImmediatelyAndUpgradesLater(t *testing.T) {
	demands := []Demand{{Slot: 3, Source: 1, Layers: camera}}
	a, now := NewAllocator(), time.Hour
	step := func(name string, span time.Duration, budget, want int) {
		t.Helper()
		assert.Equal(t, want, play(a, &now, span, budget, demands)[0], name)
	}
	step("the first at once", 100*time.Millisecond, 600, 2)
	step("more, but not for long", time.Second, 1700, 2)
	step("more for a second", time.Second, 1700, 3)
	step("still enough", 25*time.Second, 1500, 3)
	step("less", 100*time.Millisecond, 1499, 2)
	step("enough, but without a margin", 20*time.Second, 1510, 2)
	step("with a margin", 1500*time.Millisecond, 1700, 3)
	step("less soon after", 100*time.Millisecond, 1400, 2)
	step("is not tried again after a second", 1800*time.Millisecond, 1700, 2)
	step("but later", time.Second, 1700, 3)
	step("nothing fits", 100*time.Millisecond, 50, -1)
	step("paused for a while", 3*time.Second, 120, -1)
	step("and back", 6*time.Second, 120, 0)

	demands[0].Source = 2
	step("another occupant gets at once what fits", 100*time.Millisecond, 1500, 3)
	demands[0].Layers = camera[:2]
	step("a layer that has ended", 100*time.Millisecond, 1500, 1)
	demands[0].Layers = camera[2:3]
	step("the lower ones have ended", 100*time.Millisecond, 1500, 0)
	demands[0].Layers = nil
	step("all have ended", 100*time.Millisecond, 1500, -1)
	demands[0].Layers = camera
	step("and come back", 100*time.Millisecond, 1500, 3)
}

func TestAllocatorMakesRoomForNewVideo(t *testing.T) {
	a, now := NewAllocator(), time.Hour
	first := Demand{Slot: 0, Source: 1, Layers: camera}
	require.Equal(t, []int{3}, play(a, &now, 3*time.Second, 1700, []Demand{first}), "alone")
	second := Demand{Slot: 1, Source: 2, Layers: camera}
	assert.GreaterOrEqual(t, play(a, &now, 100*time.Millisecond, 1700, []Demand{first, second})[1], 0,
		"a new video stream waits")
	assert.Equal(t, []int{2, 2}, play(a, &now, 5*time.Second, 1700, []Demand{first, second}), "together")
}

func TestAllocatorIgnoresTooManyDemands(t *testing.T) {
	demands := make([]Demand, 100)
	for i := range demands {
		demands[i] = Demand{Slot: i, Layers: screen}
	}
	got := NewAllocator().Allocate(0, 1_000_000, demands)
	assert.True(t,
		len(got.Choices) == 100 && got.Choices[63].Layer == 0 && got.Choices[64].Layer == -1 && got.Used == 64*800,
		"%d choices, %d used", len(got.Choices), got.Used)
}

func drawDemands(t *rapid.T) []Demand {
	slots := rapid.SliceOfNDistinct(rapid.IntRange(0, 9), 0, 6, rapid.ID).Draw(t, "slots")
	demands := make([]Demand, len(slots))
	for i, slot := range slots {
		layers := rapid.SliceOfNDistinct(rapid.Custom(func(t *rapid.T) Layer {
			return Layer{
				Spatial: rapid.Uint8Max(2).Draw(t, "spatial"), Temporal: rapid.Uint8Max(2).Draw(t, "temporal"),
				Rate: rapid.IntRange(0, 2000).Draw(t, "rate"),
			}
		}), 0, 6, func(l Layer) uint8 { return 3*l.Spatial + l.Temporal }).Draw(t, "layers")
		slices.SortFunc(layers, func(a, b Layer) int {
			return cmp.Or(cmp.Compare(a.Spatial, b.Spatial), cmp.Compare(a.Temporal, b.Temporal))
		})
		demands[i] = Demand{
			Slot:     slot,
			Source:   rapid.Uint64Range(0, 2).Draw(t, "source"),
			Priority: rapid.IntRange(0, 2).Draw(t, "priority"),
			Layers:   layers,
		}
	}
	return demands
}

// For any demands and history, Used is the sum of the choices and within the budget.
func TestAllocationFitsTheBudget(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := NewAllocator()
		now := time.Hour
		demands := drawDemands(t)
		for range rapid.IntRange(1, 30).Draw(t, "calls") {
			now += time.Duration(rapid.IntRange(0, 3000).Draw(t, "ms")) * time.Millisecond
			if rapid.IntRange(0, 3).Draw(t, "others") == 0 {
				demands = drawDemands(t)
			}
			budget := rapid.IntRange(-100, 6000).Draw(t, "budget")
			got := a.Allocate(now, budget, demands)
			used := 0
			for i, c := range got.Choices {
				require.Equal(t, demands[i].Slot, c.Slot, "choice %d", i)
				if c.Layer >= 0 {
					used += demands[i].Layers[c.Layer].Rate
				}
			}
			require.True(t, len(got.Choices) == len(demands) && used == got.Used && used <= max(budget, 0),
				"uses %d (reports %d) of %d", used, got.Used, budget)
			require.GreaterOrEqual(t, got.Wanted, got.Used)
		}
	})
}

// More budget never worsens an allocation or downgrades a lone video.
func TestAllocationIsMonotone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		demands := drawDemands(t)
		less := rapid.IntRange(0, 6000).Draw(t, "less")
		more := less + rapid.IntRange(0, 2000).Draw(t, "more")
		taken := func(budget int) ([]int, []int) {
			a := NewAllocator()
			a.prepare(demands)
			distribute(budget, a.ladders, a.order, nil, a.better)
			return a.better, a.order
		}
		small, order := taken(less)
		great, _ := taken(more)
		require.False(t, isBetter(small, great, order), "%v with %d, %v with %d", small, less, great, more)
		require.True(t, len(demands) != 1 || great[0] >= small[0], "alone: %v with %d, %v with %d", small, less, great,
			more)
	})
}

// An estimate that fluctuates by 4% never causes a downgrade.
func TestAllocationDoesNotFlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := NewAllocator()
		now := time.Hour
		demands := drawDemands(t)
		mean := rapid.IntRange(1000, 6000).Draw(t, "mean")
		budget := mean * 960 / 1000 // a new source is allocated without a margin
		var last []int
		for range 100 {
			a.Allocate(now, budget, demands)
			taken := make([]int, len(demands))
			for i := range demands {
				taken[i], _ = a.rungs(&demands[i], a.ladders[i])
			}
			require.False(t, last != nil && isBetter(last, taken, a.order), "%v becomes %v at %d, around %d", last,
				taken, budget, mean)
			last = taken
			now += 100 * time.Millisecond
			budget = mean * rapid.IntRange(960, 1040).Draw(t, "permille") / 1000
		}
	})
}

// A dropped layer is not selected again within a second.
func TestAllocationBacksOffAfterDowngrade(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := NewAllocator()
		now := time.Hour
		demands := []Demand{{Layers: camera}}
		last, lowered := -1, time.Duration(never)
		for i := range 100 {
			now += 50 * time.Millisecond
			layer := a.Allocate(now, rapid.IntRange(0, 2000).Draw(t, "budget"), demands).Choices[0].Layer
			require.False(t, layer > last && i > 0 && now-lowered < time.Second, "from %d to %d %v after giving up",
				last, layer, now-lowered)
			if layer < last {
				lowered = now
			}
			last = layer
		}
	})
}
