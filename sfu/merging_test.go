package sfu

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/opus"
	"hubbub/test/helpers/wait"
)

// voice20 is the first byte of an Opus packet with one frame of 20 ms.
const voice20 = 9 << 3

// merges reports whether a listen-only client gets merged packets. It tries several, since on a busy machine one may be
// too late to merge.
func merges(t *testing.T, speaker, listener *fakeClient) bool {
	t.Helper()
	for range 10 {
		before := len(listener.transport.packets())
		for range 10 {
			speaker.send([]byte{voice20, 1, 2, 3, 4}, 20, true)
		}
		settle(speaker.peer.sfu)
		settle(listener.peer.sfu)
		for _, p := range listener.transport.packetsFrom(before) {
			packet, ok := opus.Parse(p.Payload)
			require.True(t, ok, "malformed: %x", p.Payload)
			if packet.Duration() > 960 {
				return true
			}
		}
	}
	return false
}

func TestAudioIsMergedInLargeRooms(t *testing.T) {
	s, r := newFakeRoom(t, Config{Workers: 2, Slots: 2, MergeAbove: 5})
	var people []*fakeClient
	arrive := func() {
		people = append(people, joinFake(t, s, r, fmt.Sprint("p", len(people)), uint32(len(people)+1), 2))
		if len(people) > 2 {
			people[len(people)-1].peer.SetPublishing(false)
		}
	}
	leave := func() {
		require.NoError(t, people[len(people)-1].peer.Close())
		people = people[:len(people)-1]
	}
	for range 5 {
		arrive()
	}
	speaker, other, listener := people[0], people[1], people[2]
	for _, step := range []struct {
		name   string
		change func()
		want   bool
	}{
		{"with 5 people", func() {}, false},
		{"with 6 people", arrive, true},
		{"with 5 people again", leave, true},
		{"with 4 people", leave, false},
		{"with 6 people again", func() { arrive(); arrive() }, true},
		{"once the listener speaks", func() { listener.peer.SetPublishing(true) }, false},
		{"once the listener is muted", func() { listener.peer.SetPublishing(false) }, true},
	} {
		step.change()
		for range 4 { // a listener changes when a merged packet has been sent
			speaker.send([]byte{voice20, 1, 2, 3, 4}, 20, true)
		}
		settle(s)
		if step.want { // a new stream has plain packets at first
			wait.Until(t, "sound is merged "+step.name, func() bool { return merges(t, speaker, listener) })
		} else if merges(t, speaker, listener) {
			t.Errorf("%s: merged", step.name)
		}
		assert.False(t, merges(t, speaker, other), "%s: merged for an active speaker", step.name)
	}
}

// Relays get unmerged packets: each node merges for its own listeners, with less delay.
func TestRelaysGetPlainPackets(t *testing.T) {
	near, here := newFakeRoom(t, Config{Slots: 2, MergeAbove: 1})
	far, there := newFakeRoom(t, Config{Slots: 2, MergeAbove: 1})
	link := joinRouters(t, here, there, 2, true)
	speaker := joinFake(t, near, here, "speaker", 1, 2)
	link.far.AddParticipant("speaker", 1)
	listeners := []*fakeClient{
		joinFake(t, near, here, "near", 2, 2),
		joinFake(t, far, there, "far", 3, 2),
		joinFake(t, far, there, "further", 4, 2),
	}
	for _, l := range listeners {
		l.peer.SetPublishing(false)
	}
	wait.Until(t, "a listener of the speaker's node gets merged packets",
		func() bool { return merges(t, speaker, listeners[0]) })
	wait.Until(t, "a listener of the other node gets merged packets",
		func() bool { return merges(t, speaker, listeners[1]) })
	sent := link.out.passed()
	for i, h := range sent {
		require.True(t, i == 0 || h.Number == sent[i-1].Number+1 && h.Timestamp == sent[i-1].Timestamp+960,
			"packet %d of the relay is %+v", i, h)
	}
	assert.Len(t, sent, int(speaker.seq), "sent by the relay")
}

func TestOverloadMergesAudioForListenersInSmallRooms(t *testing.T) {
	for name, c := range map[string]struct {
		mergeAbove, listeners int
		want                  bool
	}{
		"three listeners":          {100, 3, true},
		"a call with a muted side": {100, 1, false},
		"merging is switched off":  {0, 3, false},
	} {
		t.Run(name, func(t *testing.T) {
			s, r := newFakeRoom(t, Config{Workers: 2, Slots: 2, MergeAbove: c.mergeAbove})
			speaker, other := joinFake(t, s, r, "speaker", 1, 2), joinFake(t, s, r, "other", 2, 2)
			var listener *fakeClient
			for i := range c.listeners {
				listener = joinFake(t, s, r, fmt.Sprint("listener", i), uint32(3+i), 2)
				listener.peer.SetPublishing(false)
			}
			require.False(t, merges(t, speaker, listener))
			s.group.Overloaded.Add(1)
			if c.want {
				wait.Until(t, "the listener gets merged packets", func() bool { return merges(t, speaker, listener) })
			}
			assert.Equal(t, c.want, merges(t, speaker, listener))
			assert.False(t, merges(t, speaker, other), "somebody who may speak")
			s.group.Overloaded.Add(-1)
			assert.False(t, merges(t, speaker, listener))
		})
	}
}
