package bandwidth

import (
	"cmp"
	"slices"
	"time"
)

const (
	maxDemands = 64

	upgradeMargin     = 0.9 // fraction of the budget usable after an upgrade
	fastUpgradeMargin = 0.6 // fraction below which the minimum delay suffices
	minUpgradeDelay   = time.Second
	maxUpgradeDelay   = 32 * time.Second
	// While the budget rises by risingRatio within the minimum delay, upgrades wait, since each step costs a keyframe.
	risingRatio = 1.5
	// An upgrade reverted within this time was premature.
	flapWindow = 20 * time.Second
)

// Layer is a combination of simulcast and temporal layer.
type Layer struct {
	Spatial  uint8 // identifies the simulcast layer
	Temporal uint8 // highest temporal layer sent, 0 is the lowest frame rate
	Rate     int   // bits per second, including lower temporal layers; 0: unavailable
}

// Demand is a video that the subscriber has requested.
type Demand struct {
	Slot     int     // at most one Demand per slot
	Source   uint64  // identifies the video within the slot
	Layers   []Layer // worst to best; a layer whose Rate does not exceed an earlier one's is skipped
	Priority int     // higher priority gets each step first
}

// Choice is the layer allocated to a Demand.
type Choice struct {
	Slot  int
	Layer int // index into Demand.Layers; -1: paused
}

// Allocation is the result of Allocate.
type Allocation struct {
	Choices []Choice // in the order of the demands
	Used    int      // total bits per second, at most the budget
	Wanted  int      // budget in bits per second needed for all top layers; for Downlink.Probe
}

// Allocator divides a bitrate budget among one subscriber's videos. In priority order, each video gets its lowest
// layer, then one more step per round. Steps that do not fit are skipped. It is not safe for concurrent use.
//
// Downgrades are immediate. An upgrade must have fit into 90% of the budget for the upgrade delay, which starts at 1 s
// and doubles, up to 32 s, whenever a downgrade follows an upgrade within 20 s. If it fits into 60%, 1 s always
// suffices. New videos, and those whose layer has stopped, are allocated from the remaining budget immediately.
type Allocator struct {
	current      map[int]slotLayer // by slot
	minBudget    windowedMin
	upgradeDelay time.Duration
	raised       time.Duration // time of the last upgrade
	lowered      time.Duration // time of the last downgrade

	// Scratch space for the current demands.
	ladders []ladder
	order   []int // highest priority first
	caps    []int
	fresh   []bool
	kept    []int // rungs per demand without an upgrade
	better  []int // rungs per demand under the recent minimum budget
	choices []Choice
}

// slotLayer is the current video and layer of a slot.
type slotLayer struct {
	source            uint64
	paused            bool
	spatial, temporal uint8
	rate              int
}

// NewAllocator returns an empty Allocator.
func NewAllocator() *Allocator {
	return &Allocator{current: make(map[int]slotLayer), upgradeDelay: minUpgradeDelay, raised: never, lowered: never}
}

// Allocate divides a budget, in bits per second, among the demands. Demands beyond the first 64 are paused. Call it
// when the demands or the estimate change, and at least every 200 ms. The returned Choices are valid until the next
// call.
func (a *Allocator) Allocate(now time.Duration, budget int, demands []Demand) Allocation {
	a.minBudget.add(now, budget)
	considered := demands[:min(len(demands), maxDemands)]
	a.prepare(considered)
	lowered, starved := a.keep(budget, considered)
	if lowered {
		switch {
		case now-a.raised >= flapWindow:
			a.upgradeDelay = minUpgradeDelay
		case a.raised > a.lowered: // further steps down are part of the same failure
			a.upgradeDelay = min(2*a.upgradeDelay, maxUpgradeDelay)
		}
		a.lowered = now
	}
	chosen := a.kept
	rising := !starved && float64(budget) > risingRatio*float64(a.minBudget.low(now, minUpgradeDelay))
	if !rising && (a.tryUpgrade(now, a.upgradeDelay, upgradeMargin, starved) ||
		a.tryUpgrade(now, minUpgradeDelay, fastUpgradeMargin, starved)) {
		chosen, a.raised = a.better, now
	}
	return a.commit(demands, chosen)
}

// tryUpgrade fills a.better with the rungs that would have fit into margin times the budget throughout upgradeDelay,
// and reports whether they beat a.kept.
func (a *Allocator) tryUpgrade(now, upgradeDelay time.Duration, margin float64, starved bool) bool {
	if now-a.lowered < upgradeDelay && !starved {
		return false
	}
	clear(a.better)
	distribute(int(margin*float64(a.minBudget.low(now, upgradeDelay))), a.ladders, a.order, nil, a.better)
	return isBetter(a.better, a.kept, a.order)
}

// prepare resets the per-demand scratch space.
func (a *Allocator) prepare(demands []Demand) {
	for len(a.ladders) < len(demands) {
		a.ladders = append(a.ladders, nil)
	}
	a.order, a.caps, a.kept, a.better = a.order[:0], a.caps[:0], a.kept[:0], a.better[:0]
	for i := range demands {
		a.ladders[i] = appendRungs(a.ladders[i][:0], demands[i].Layers)
		a.order = append(a.order, i)
		a.caps, a.kept, a.better = append(a.caps, 0), append(a.kept, 0), append(a.better, 0)
	}
	slices.SortStableFunc(a.order, func(i, j int) int { return cmp.Compare(demands[j].Priority, demands[i].Priority) })
}

// keep fills a.kept: videos keep their layers as far as they fit, and new videos get the remainder. lowered reports a
// downgrade, starved that nothing was left for a new video.
func (a *Allocator) keep(budget int, demands []Demand) (lowered, starved bool) {
	fresh := slices.Grow(a.fresh[:0], len(demands))[:len(demands)]
	a.fresh = fresh
	for i := range demands {
		a.caps[i], fresh[i] = a.rungs(&demands[i], a.ladders[i])
	}
	used := distribute(budget, a.ladders, a.order, a.caps, a.kept)
	for i := range demands {
		lowered = lowered || a.kept[i] < a.caps[i]
		a.caps[i] = a.kept[i]
		if fresh[i] {
			a.caps[i] = len(a.ladders[i])
		}
	}
	distribute(budget-used, a.ladders, a.order, a.caps, a.kept)
	for i := range demands {
		starved = starved || fresh[i] && a.kept[i] == 0
	}
	return lowered, starved
}

// rungs returns the number of rungs that d's slot currently has. fresh reports that the video is new or its layer has
// stopped.
func (a *Allocator) rungs(d *Demand, l ladder) (rungs int, fresh bool) {
	h, ok := a.current[d.Slot]
	if !ok || h.source != d.Source {
		return 0, true
	}
	if h.paused {
		return 0, false
	}
	// Layers are numbered in the publisher's order, which may be the best first.
	last := -1
	for i, layer := range d.Layers {
		if layer.Spatial == h.spatial && layer.Temporal <= h.temporal {
			last = i
		}
	}
	for rungs < len(l) && (l[rungs].layer <= last || last < 0 && l[rungs].rate <= h.rate) {
		rungs++
	}
	return rungs, rungs == 0
}

// commit stores and returns the chosen layers.
func (a *Allocator) commit(demands []Demand, chosen []int) Allocation {
	clear(a.current)
	result := Allocation{Choices: a.choices[:0]}
	best := 0
	for i, d := range demands {
		choice := Choice{Slot: d.Slot, Layer: -1}
		if i < len(chosen) && len(a.ladders[i]) > 0 {
			l := a.ladders[i]
			best += l[len(l)-1].rate
			h := slotLayer{source: d.Source, paused: chosen[i] == 0}
			if !h.paused {
				top := l[chosen[i]-1]
				choice.Layer = top.layer
				result.Used += top.rate
				h.rate = top.rate
				h.spatial, h.temporal = d.Layers[top.layer].Spatial, d.Layers[top.layer].Temporal
			}
			a.current[d.Slot] = h
		}
		result.Choices = append(result.Choices, choice)
	}
	result.Wanted = int(float64(best)/upgradeMargin) + 1
	if best == 0 {
		result.Wanted = 0
	}
	a.choices = result.Choices
	return result
}
