//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
)

// figures are the results of one run.
type figures map[figure]float64

// figure is the name of a result, with its unit.
type figure string

const (
	cpuPerPacket     figure = "cpuPerPacketUs"  // of the target, for each packet received
	timesFloor       figure = "timesFloor"      // cpuPerPacket relative to the floor's preceding run
	cpuPerSecond     figure = "cpuPerSecondMs"  // of the target
	packetsPerSecond figure = "packetsPerSec"   // received by all participants together
	kbitEach         figure = "kbitEach"        // received per second and participant, with UDP and IPv4 headers
	latencyP50       figure = "latencyP50Ms"    // from the speaker's send to the receiver's socket
	latencyP99       figure = "latencyP99Ms"    //
	serverP99        figure = "serverP99Ms"     // from decryption to send, from the server's metrics
	loss             figure = "lossPercent"     //
	loadShare        figure = "loadCorePercent" // the load generator's use of its core
	sendingLate      figure = "sendingLateMs"   // p99 of the speakers' send delay
	othersShare      figure = "othersPercent"   // other processes' use of one core
	cpuPerJoin       figure = "cpuPerJoinMs"    //
	joinP50          figure = "joinP50Ms"       // from dial until media flows
	slowestJoin      figure = "slowestJoinMs"   // from dial until media flows
	refused          figure = "refused"         // participants who could not join
	longestGap       figure = "longestGapMs"    // in received audio, if over 100 ms
	memoryEach       figure = "memoryEachKiB"   // RSS for each participant
	goroutinesEach   figure = "goroutinesEach"  //
	idleEach         figure = "idleEachUsPerSec"
	cpuUnrecorded    figure = "cpuUnrecordedUs" // of the target, for each packet received
	cpuRecorded      figure = "cpuRecordedUs"   // the same while the room is recorded
	timesUnrecorded  figure = "timesUnrecorded" // ratio of the two

	audioMemoryEach figure = "audioMemoryEachKiB" // RSS above that of the empty target, for each participant
	memoryInAll     figure = "memoryMiB"          // RSS of the target

	videoP50        figure = "videoP50Ms"         // from the camera's send to the receiver's socket
	videoP99        figure = "videoP99Ms"         //
	videoMemoryEach figure = "videoMemoryEachKiB" // RSS above that of the empty target, for each participant
	timesBaseline   figure = "timesBaseline"      // cpuPerJoin or cpuPerPacket relative to the baseline's preceding run

	videosEach       figure = "videosEach"       // received by each participant
	largeVideosEach  figure = "largeVideosEach"  // those of them in the largest layer
	videoCPURatio    figure = "videoCPURatio"    // cpuPerSecond relative to the baseline's preceding run
	videoKbitRatio   figure = "videoKbitRatio"   // likewise, kbitEach
	videoMemoryRatio figure = "videoMemoryRatio" // likewise, videoMemoryEach

	secondWorkerCost figure = "secondWorkerUs" // cpuPerPacket above that with one worker in the same round
	timesOneWorker   figure = "timesOneWorker" // ratio of the two

	mixShare        figure = "mixPercent"        // of a core, for the mix and its first player
	httpPlayerShare figure = "httpPlayerPercent" // of a core, for each further player
	whepPlayerShare figure = "whepPlayerPercent" //
	mixDelay        figure = "mixDelayMs"        // from a speaker's send to a WHEP player
	mixdownTime     figure = "mixdownCPUSec"     // for the whole recording
	heapAfterMinute figure = "heapAfterMinuteKiB"
	heapAfterHour   figure = "heapAfterHourKiB"

	firstCallerShare   figure = "firstCallerPercent"   // of a core, for a room's mixer and its first caller, who talks
	talkingCallerShare figure = "talkingCallerPercent" // of a core, for each further caller
	mutedCallerShare   figure = "mutedCallerPercent"   //

	agentShare     figure = "agentPercent" // of a core, for one conversation
	toAgentDelay   figure = "toAgentMs"    // from a speaker's packet to the agent's PCM
	fromAgentDelay figure = "fromAgentMs"  // from the agent's PCM to a listener's packet
	clearDelay     figure = "clearMs"      // from clear_audio to the last packet
)

// String lists the figures.
func (f figures) String() string {
	parts := make([]string, 0, len(f))
	for name, value := range f {
		parts = append(parts, fmt.Sprintf("%s %.3g", name, value))
	}
	slices.Sort(parts)
	return strings.Join(parts, "  ")
}

// results holds all runs. It is stored as a JSON array.
type results struct{ all []result }

type result struct {
	Scenario string  `json:"scenario"`
	Target   string  `json:"subject"`
	Figures  figures `json:"figures"`
}

// add records a run and its ratios to the floor's and the baseline's run in the same round, because a VM's speed drifts.
func (r *results) add(scenario, target string, f figures) {
	floors, round := r.of(scenario, floorName), r.runs(scenario, target)
	if target != floorName && round < len(floors) && f[cpuPerPacket] > 0 {
		f[timesFloor] = f[cpuPerPacket] / floors[round][cpuPerPacket]
	}
	if baselines := r.of(scenario, baselineName); target != baselineName && round < len(baselines) {
		for _, cost := range []figure{cpuPerJoin, cpuPerPacket} {
			if f[cost] > 0 && baselines[round][cost] > 0 {
				f[timesBaseline] = f[cost] / baselines[round][cost]
			}
		}
		if before := baselines[round]; before[videosEach] > 0 {
			f[videoCPURatio] = f[cpuPerSecond] / before[cpuPerSecond]
			f[videoKbitRatio] = f[kbitEach] / before[kbitEach]
			if before[videoMemoryEach] > 0 {
				f[videoMemoryRatio] = f[videoMemoryEach] / before[videoMemoryEach]
			}
		}
	}
	r.all = append(r.all, result{scenario, target, f})
}

// compareWorkers adds to a run that is about to be recorded what its second worker costs, if the scenario with one
// worker has run in the same round.
func (r *results) compareWorkers(s *scenario, target string, f figures) {
	if runs, round := r.of(s.oneWorker, target), r.runs(s.name, target); round < len(runs) {
		one := runs[round][cpuPerPacket]
		f[secondWorkerCost], f[timesOneWorker] = f[cpuPerPacket]-one, f[cpuPerPacket]/one
	}
}

// maxOthersShare is the percentage of a core that other processes may use before a run counts as disturbed.
const maxOthersShare = 8

// runs is the number of runs of a target.
func (r *results) runs(scenario, target string) int { return len(r.of(scenario, target)) }

// median returns the median of the undisturbed runs, or of all runs if all were disturbed. It returns false if there
// are none.
func (r *results) median(scenario, target string, f figure) (value float64, ok bool) {
	var values, disturbed []float64
	for _, one := range r.of(scenario, target) {
		switch v, ok := one[f]; {
		case !ok:
		case one[othersShare] > maxOthersShare:
			disturbed = append(disturbed, v)
		default:
			values = append(values, v)
		}
	}
	if len(values) == 0 {
		values = disturbed
	}
	return medianOf(values)
}

// of returns the runs of a target, oldest first.
func (r *results) of(scenario, target string) []figures {
	var runs []figures
	for _, one := range r.all {
		if one.Scenario == scenario && one.Target == target {
			runs = append(runs, one.Figures)
		}
	}
	return runs
}

// medianOf returns the median, or false if values is empty.
func medianOf(values []float64) (value float64, ok bool) {
	if len(values) == 0 {
		return 0, false
	}
	slices.Sort(values)
	half := len(values) / 2
	if len(values)%2 == 0 {
		return (values[half-1] + values[half]) / 2, true
	}
	return values[half], true
}

func (r *results) read(path string) error {
	data, err := os.ReadFile(path) //nolint:gosec // the user's path
	if err != nil {
		return fmt.Errorf("read previous results: %w", err)
	}
	if err := json.Unmarshal(data, &r.all); err != nil {
		return fmt.Errorf("read previous results: %w", err)
	}
	return nil
}

// write does nothing without a path.
func (r *results) write(path string) error {
	if path == "" {
		return nil
	}
	data, err := json.MarshalIndent(r.all, "", "  ")
	if err != nil {
		return fmt.Errorf("write results: %w", err)
	}
	if err := os.WriteFile(path, append(data, '\n'), 0o644); err != nil { //nolint:gosec // not secret
		return fmt.Errorf("write results: %w", err)
	}
	return nil
}
