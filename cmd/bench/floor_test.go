//go:build linux

package main

import (
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/bench/floor"
	"hubbub/cmd/internal/loadtest"
	patiently "hubbub/test/helpers/wait"
)

func TestParticipantsReceiveEachOtherThroughTheFloor(t *testing.T) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	plan := loadtest.Plan{Rooms: 2, Participants: 5, Speakers: 5, Microphones: 5, Slots: 3, Audio: loadtest.Speech}
	g, err := loadtest.New(plan)
	require.NoError(t, err)
	peers, err := floorPeers(g, plan)
	require.NoError(t, err)
	require.NoError(t, (&target{url: "udp://" + conn.LocalAddr().String(), peers: peers}).joinFloor(g))
	served := make(chan error, 1)
	go func() { served <- floor.Serve(conn, peers) }()
	g.StartMeasuring()
	g.Speak()
	require.NoError(t, g.AwaitSpeakers(patiently.Context(t)))
	// Ten participants receive three speakers each.
	got := g.StopMeasuring()
	assert.True(t, got.Packets >= 30 && got.Unexpected == 0, "received %+v", got)
	assert.NoError(t, errors.Join(g.Close(), conn.Close(), <-served))
}

func TestFloorBalancesListenersAcrossSpeakers(t *testing.T) {
	for _, plan := range []loadtest.Plan{
		{Rooms: 2, Participants: 20, Speakers: 20, Slots: 8},
		{Rooms: 1, Participants: 3, Speakers: 3, Slots: 8},
		{Rooms: 3, Participants: 15, Speakers: 3, Slots: 8},
	} {
		t.Run(fmt.Sprintf("%+v", plan), func(t *testing.T) {
			received := make(map[int]int) // speakers, by listener
			for speaker := range plan.Rooms * plan.Participants {
				listeners := listenersOf(plan, speaker)
				if speaks := speaker%plan.Participants < plan.Speakers; !speaks && listeners != nil {
					t.Errorf("%d does not speak and has the listeners %v", speaker, listeners)
				} else if speaks && len(listeners) != len(listenersOf(plan, 0)) {
					t.Errorf("%d has %d listeners, the first speaker %d", speaker, len(listeners),
						len(listenersOf(plan, 0)))
				}
				for _, l := range listeners {
					assert.True(t, l != speaker && l/plan.Participants == speaker/plan.Participants, "%d receives %d",
						l, speaker)
					received[l]++
				}
			}
			for listener := range plan.Rooms * plan.Participants {
				others := plan.Speakers
				if listener%plan.Participants < plan.Speakers {
					others--
				}
				assert.Equal(t, min(others, plan.Slots), received[listener], "%d", listener)
			}
		})
	}
}

func TestFloorForwardsOpenMicrophonesToEverybody(t *testing.T) {
	plan := unmuted(speaking(2, 4, 1, 2))
	assert.Equal(t, []int{1, 2, 3}, listenersOf(plan, 0))
	assert.Equal(t, []int{4, 5, 7}, listenersOf(plan, 6))
}
