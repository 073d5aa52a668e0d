//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"

	"hubbub/cmd/internal/loadtest"
)

// slots is the number of audio slots per participant, the web client's default.
const slots = 10

type scenario struct {
	name, title string
	plan        loadtest.Plan
	floor       bool     // also runs against the floor
	flags       []string // additional server flags
	nodes       int      // cluster size, or 0 for a standalone server
	measured    int      // index of the measured node; the speakers are on node 0
	oneWorker   string   // the scenario that differs only in having one media worker
	optIn       bool     // runs only when named on the command line
	once        bool     // runs once, for one target, since the transport does not matter
	measure     func(ctx context.Context, b *bench, target string, s *scenario, run uint64) (figures, error)
}

// speaking is a plan in which only speakers have a microphone.
func speaking(rooms, participants, speakers, slots int) loadtest.Plan {
	return loadtest.Plan{
		Rooms: rooms, Participants: participants, Speakers: speakers, Microphones: speakers,
		Slots: slots, Audio: loadtest.Speech,
	}
}

// varied is a plan in which the sizes of packets vary.
func varied(plan loadtest.Plan) loadtest.Plan {
	plan.Audio = loadtest.VariedSpeech
	return plan
}

// videoCalls is a plan of 1:1 calls in which both sides send audio and 1.5 Mbit/s of video.
func videoCalls(calls int, paced bool) loadtest.Plan {
	plan := speaking(calls, 2, 2, slots)
	plan.Video = loadtest.Video{Bitrate: 1_500_000, Paced: paced}
	return plan
}

// meeting is a room in which one participant speaks and all have a camera with layers of 150, 500 and 1,500 kbit/s. Each
// has the web app's eight video slots.
func meeting(participants int) loadtest.Plan {
	plan := speaking(1, participants, 1, slots)
	plan.Microphones = participants
	plan.Video = loadtest.Video{Bitrate: 1_500_000, Tiles: 8}
	return plan
}

// mixed is a plan in which the listeners accept the server's mix, as those of the web app do.
func mixed(plan loadtest.Plan) loadtest.Plan {
	plan.Mix = true
	return plan
}

// speakersOnFirstNode is a room with 30 listeners per node and three speakers on the first node.
func speakersOnFirstNode(nodes int) loadtest.Plan {
	const listeners, speakers = 30, 3
	plan := speaking(1, nodes*listeners+speakers, speakers, slots)
	plan.SpeakersTogether = true
	return plan
}

// openMicrophones is a room in which every participant sends the same audio.
func openMicrophones(participants int, audio loadtest.Audio) loadtest.Plan {
	return loadtest.Plan{
		Rooms: 1, Participants: participants, Speakers: participants, Microphones: participants,
		Slots: slots, Audio: audio,
	}
}

// unmuted is a plan in which those who do not speak send silence.
func unmuted(plan loadtest.Plan) loadtest.Plan {
	plan.Microphones, plan.OpenMicrophones = plan.Participants, true
	return plan
}

// silent is a plan in which everyone has a microphone and nobody sends.
func silent(rooms, participants int) loadtest.Plan {
	return loadtest.Plan{Rooms: rooms, Participants: participants, Microphones: participants, Slots: slots}
}

// roomsOfThirty raises the usual load in steps, to find how much a core carries.
func roomsOfThirty() (steps []*scenario) {
	for _, rooms := range []int{16, 20, 24, 28, 32, 36, 40, 44, 48, 56, 64, 72} {
		steps = append(steps, &scenario{
			name: fmt.Sprint("rooms", rooms), title: fmt.Sprint(rooms, " rooms of 30, 3 speak in each"),
			floor: true, optIn: true, plan: speaking(rooms, 30, 3, slots), measure: measureMedia,
		})
	}
	return steps
}

var scenarios = append([]*scenario{
	{name: "empty", title: "an empty server", once: true, measure: measureEmpty},
	{name: "empty-node", title: "an empty node of three", once: true, nodes: 3, measure: measureEmpty},
	// The difference between the two is the memory of 800 listeners.
	{name: "listeners200", title: "4 rooms of 50, 1 speaks in each", optIn: true,
		plan: speaking(4, 50, 1, slots), measure: measureMedia},
	{name: "listeners1000", title: "20 rooms of 50, 1 speaks in each", optIn: true,
		plan: speaking(20, 50, 1, slots), measure: measureMedia},
	{name: "50x1", title: "one room of 50, 1 speaks", floor: true,
		plan: speaking(1, 50, 1, slots), measure: measureMedia},
	{name: "50x3", title: "one room of 50, 3 speak", floor: true,
		plan: speaking(1, 50, 3, slots), measure: measureMedia},
	// As many slots as the server allows: each participant receives 16 of the 19 others.
	{name: "20open", title: "one room of 20, all speak", floor: true,
		plan: speaking(1, 20, 20, 16), measure: measureMedia},
	// The floor forwards the silence too. Only speech counts as received, so the ratio is also that of CPU per second.
	{name: "20x3-open", title: "one room of 20 open microphones, 3 speak", floor: true,
		plan: unmuted(speaking(1, 20, 3, slots)), measure: measureMedia},
	{name: "3x15", title: "3 rooms of 15, 1 speaks in each", floor: true,
		plan: speaking(3, 15, 1, slots), measure: measureMedia},
	{name: "calls", title: "20 calls of two, both speak", floor: true,
		plan: speaking(20, 2, 2, slots), measure: measureMedia},
	{name: "calls250", title: "250 calls of two, both speak", optIn: true,
		plan: speaking(250, 2, 2, slots), measure: measureMedia},
	{name: "calls500", title: "500 calls of two, both speak",
		plan: speaking(500, 2, 2, slots), measure: measureMedia},
	{name: "video", title: "10 video calls, frames as bursts", floor: true,
		plan: videoCalls(10, false), measure: measureMedia},
	{name: "video-paced", title: "10 video calls, paced senders", floor: true,
		plan: videoCalls(10, true), measure: measureMedia},
	{name: "meeting", title: "25 cameras, each viewer with one large tile and 7 thumbnails",
		plan: meeting(25), measure: measureMedia},
	{name: "50x3-2", title: "one room of 50, 3 speak, two media workers on the core",
		flags: twoWorkers, oneWorker: "50x3", plan: speaking(1, 50, 3, slots), measure: measureMedia},
	{name: "calls-2", title: "20 calls of two, two media workers on the core",
		flags: twoWorkers, oneWorker: "calls", plan: speaking(20, 2, 2, slots), measure: measureMedia},
	{name: "video-2", title: "10 video calls, two media workers on the core",
		flags: twoWorkers, oneWorker: "video", plan: videoCalls(10, false), measure: measureMedia},
	{name: "recorded1", title: "one room of 50, 1 speaks, recorded", optIn: true, flags: recordingFlags,
		plan: speaking(1, 50, 1, slots), measure: measureRecording},
	{name: "recorded3", title: "one room of 50, 3 speak, recorded", optIn: true, flags: recordingFlags,
		plan: speaking(1, 50, 3, slots), measure: measureRecording},
	{name: "mix", title: "3 speak, mixed for players",
		plan: silent(1, 3), measure: measureMix},
	{name: "phone", title: "3 speak, with G.711 callers", flags: phoneFlags, once: true,
		plan: silent(1, 3), measure: measurePhone},
	{name: "agents", title: "25 people talk with a voice agent each", flags: agentFlags, once: true,
		plan: silent(1, 3), measure: measureAgents},
	{name: "mixdown", title: "one hour, 5 speakers", once: true, measure: measureMixdown},
	{name: "joins", title: "50 people join a room",
		plan: silent(1, 50), measure: measureJoins},
	{name: "quiet-dtx", title: "50 open microphones, nobody speaks, with DTX",
		plan: openMicrophones(50, loadtest.ComfortNoise), measure: measureMedia},
	{name: "quiet", title: "50 open microphones, nobody speaks, 50 packets/s each",
		plan: openMicrophones(50, loadtest.Silence), measure: measureMedia},
	{name: "idle200", title: "200 idle, in rooms of 50",
		plan: silent(4, 50), measure: measureIdle},
	{name: "idle1000", title: "1,000 idle, in rooms of 50",
		plan: silent(20, 50), measure: measureIdle},
	{name: "rush", title: "1,000 people join a room in 10 s, 3 speak",
		plan: speaking(1, 1003, 3, slots), measure: measureRush},
	// The server merges two packets into one by default at this size. The floor does not.
	{name: "1000x3", title: "one room of 1,003, 3 speak", floor: true,
		plan: speaking(1, 1003, 3, slots), measure: measureMedia},
	// The cost per packet is for each of the speakers' packets that the mix replaces.
	{name: "1000x3-mix", title: "one room of 1,003, 3 speak, mixed", floor: true,
		plan: mixed(speaking(1, 1003, 3, slots)), measure: measureMedia},
	{name: "4000x3-mix", title: "one room of 4,003, 3 speak, mixed", optIn: true, flags: []string{"--room-limit=4003"},
		plan: mixed(speaking(1, 4003, 3, slots)), measure: measureMedia},
	{name: "1000x3-20ms", title: "one room of 1,003, 3 speak, plain packets", floor: true, flags: neverMerge,
		plan: speaking(1, 1003, 3, slots), measure: measureMedia},
	{name: "1000x3-sizes", title: "one room of 1,003, 3 speak, packets of 40 to 120 bytes", floor: true, optIn: true,
		plan: varied(speaking(1, 1003, 3, slots)), measure: measureMedia},
	{name: "1500x3", title: "one room of 1,503, 3 speak", optIn: true,
		plan: speaking(1, 1503, 3, slots), measure: measureMedia},
	{name: "2000x3", title: "one room of 2,003, 3 speak", optIn: true, flags: []string{"--room-limit=2003"},
		plan: speaking(1, 2003, 3, slots), measure: measureMedia},
	{
		name:      "1000x3-2",
		title:     "one room of 1,003, 3 speak, two media workers on the core",
		optIn:     true,
		flags:     twoWorkers,
		oneWorker: "1000x3",
		plan:      speaking(1, 1003, 3, slots),
		measure:   measureMedia,
	},
	{name: "300x3", title: "one room of 303, 3 speak", floor: true, optIn: true,
		plan: speaking(1, 303, 3, slots), measure: measureMedia},
	{name: "300x3-20ms", title: "one room of 303, 3 speak, plain packets", floor: true, optIn: true, flags: neverMerge,
		plan: speaking(1, 303, 3, slots), measure: measureMedia},
	// The cost of the speakers' node and of another node, compared with a standalone server with as many listeners. The
	// other nodes share the load generator's core, so there are few listeners.
	{name: "node-alone", title: "3 speak, 30 listen, one server", optIn: true, flags: neverMerge,
		plan: speakersOnFirstNode(1), measure: measureMedia},
	{
		name:    "node-of-3",
		title:   "3 speak, 30 listen on each of 3 nodes: the speakers' node",
		optIn:   true,
		flags:   neverMerge,
		nodes:   3,
		plan:    speakersOnFirstNode(3),
		measure: measureMedia,
	},
	{
		name:    "node-of-10",
		title:   "3 speak, 30 listen on each of 10 nodes: the speakers' node",
		optIn:   true,
		flags:   neverMerge,
		nodes:   10,
		plan:    speakersOnFirstNode(10),
		measure: measureMedia,
	},
	{name: "other-of-3", title: "3 speak, 30 listen on each of 3 nodes: another node", optIn: true, flags: neverMerge,
		nodes: 3, measured: 1, plan: speakersOnFirstNode(3), measure: measureMedia},
	{name: "other-of-10", title: "3 speak, 30 listen on each of 10 nodes: another node", optIn: true, flags: neverMerge,
		nodes: 10, measured: 1, plan: speakersOnFirstNode(10), measure: measureMedia},
	{
		name:    "50x3-40ms",
		title:   "one room of 50, 3 speak, merged packets",
		floor:   true,
		optIn:   true,
		flags:   []string{"--merge-sound-above=1"},
		plan:    speaking(1, 50, 3, slots),
		measure: measureMedia,
	},
}, roomsOfThirty()...)

// twoWorkers overrides the single media worker of all other scenarios.
var twoWorkers = []string{"--lanes=2"}

// neverMerge disables packet merging at any room size.
var neverMerge = []string{"--merge-sound-above=0"}

// choose returns the named scenarios, or the standard set if names is empty.
func choose(names []string) ([]*scenario, error) {
	if len(names) == 0 {
		return slices.DeleteFunc(slices.Clone(scenarios), func(s *scenario) bool { return s.optIn }), nil
	}
	var chosen []*scenario
	for _, name := range names {
		i := slices.IndexFunc(scenarios, func(s *scenario) bool { return s.name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown scenario %q, see --list", name)
		}
		chosen = append(chosen, scenarios[i])
	}
	return chosen, nil
}
