//go:build linux

package main

import (
	"fmt"
	"strings"
)

// tables defines the output: one row per measured scenario and one column per target.
var tables = []struct {
	title, format string
	figures       []figure
}{
	{
		"CPU µs per received packet / ratio to the floor (median of per-round ratios)",
		"%.2f",
		[]figure{cpuPerPacket, timesFloor},
	},
	{
		"Latency in ms from the speaker's send to the listener's socket: p50 / p99",
		"%.2f",
		[]figure{latencyP50, latencyP99},
	},
	{"RSS: MiB in all / KiB per participant without video", "%.0f", []figure{memoryInAll, audioMemoryEach}},
	{
		"Video: latency in ms, p50 / p99 / RSS in KiB per participant",
		"%.4g",
		[]figure{videoP50, videoP99, videoMemoryEach},
	},
	{"Videos per participant: all / in the largest layer", "%.1f", []figure{videosEach, largeVideosEach}},
	{
		"Video, relative to the baseline: CPU per second / bandwidth / RSS",
		"%.2f",
		[]figure{videoCPURatio, videoKbitRatio, videoMemoryRatio},
	},
	{
		"A second media worker: added CPU µs per received packet / ratio to one worker",
		"%.2f",
		[]figure{secondWorkerCost, timesOneWorker},
	},
	{"CPU per packet or join, relative to the baseline (median of per-round ratios)", "%.2f", []figure{timesBaseline}},
	{
		"Whole server: CPU ms/s / packets/s to listeners / p99 forwarding delay in ms",
		"%.4g",
		[]figure{cpuPerSecond, packetsPerSecond, serverP99},
	},
	{"Bandwidth: kbit/s per participant, with headers", "%.1f", []figure{kbitEach}},
	{
		"Recording: CPU µs per packet before / during / ratio",
		"%.2f",
		[]figure{cpuUnrecorded, cpuRecorded, timesUnrecorded},
	},
	{"Mix: % of a core with one player / for each further HTTP player / for each WHEP player / delay in ms", "%.3g",
		[]figure{mixShare, httpPlayerShare, whepPlayerShare, mixDelay}},
	{
		"Phone: % of a core for the mixer and its first caller / for each further talking caller / for each muted one",
		"%.2f",
		[]figure{firstCallerShare, talkingCallerShare, mutedCallerShare},
	},
	{
		"Voice agents: % of a core per conversation / ms to the agent / from it / from clear_audio to the last packet",
		"%.3g",
		[]figure{agentShare, toAgentDelay, fromAgentDelay, clearDelay},
	},
	{
		"Mixing a recording: CPU s / heap in KiB after one minute / at the end",
		"%.0f",
		[]figure{mixdownTime, heapAfterMinute, heapAfterHour},
	},
	{"Joins: CPU ms per join / ms until media flows", "%.2f", []figure{cpuPerJoin, joinP50}},
	{"Mass join: server CPU ms per join, including audio / slowest join in ms / failed joins / " +
		"longest audio gap in ms, if over 100", "%.4g", []figure{cpuPerJoin, slowestJoin, refused, longestGap}},
	{
		"Idle, per participant: RSS in KiB / goroutines / CPU µs/s",
		"%.3g",
		[]figure{memoryEach, goroutinesEach, idleEach},
	},
	{
		"Load generator health: packet loss % / % of its core / p99 send delay in ms / % of a core used by other processes",
		"%.3g",
		[]figure{loss, loadShare, sendingLate, othersShare},
	},
}

// tables formats all results as Markdown.
func (r *results) tables(targets []string) string {
	var b strings.Builder
	most := 0
	for _, one := range r.all {
		most = max(most, r.runs(one.Scenario, one.Target))
	}
	fmt.Fprintf(&b, "Medians of %d runs. %s.\n", most, describeMachine())
	for _, t := range tables {
		head := fmt.Sprintf("\n%s:\n\n| | %s |\n|---|%s\n", t.title, strings.Join(targets, " | "),
			strings.Repeat("---:|", len(targets)))
		for _, s := range scenarios {
			row, measured := "| "+s.title+" |", false
			for _, name := range targets {
				cell, ok := r.cell(s.name, name, t.format, t.figures)
				row, measured = row+" "+cell+" |", measured || ok
			}
			if measured {
				b.WriteString(head + row + "\n")
				head = ""
			}
		}
	}
	return b.String()
}

// cell formats a target's medians, with dashes for missing figures. It returns false if all are missing.
func (r *results) cell(scenario, target, format string, figures []figure) (text string, measured bool) {
	cells := make([]string, len(figures))
	for i, f := range figures {
		cells[i] = "–"
		if value, ok := r.median(scenario, target, f); ok {
			cells[i], measured = fmt.Sprintf(format, value), true
		}
	}
	return strings.Join(cells, " / "), measured
}
