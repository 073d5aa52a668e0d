package link

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/wait"
)

func TestDatagramDelivery(t *testing.T) {
	arrived := make(chan string, 10)
	b := newMesh(t, "b", handler{datagram: func(from node.Process, b []byte) {
		select {
		case arrived <- from.Name + " " + string(b[:min(len(b), 10)]):
		default:
		}
	}})
	a := newMesh(t, "a", handler{})
	require.ErrorIs(t, a.SendDatagram(b.peer(), nil), ErrNotConnected, "before connecting")
	require.NoError(t, a.Ping(wait.Context(t), b.peer()))
	require.ErrorIs(t, a.SendDatagram(b.peer(), make([]byte, MaxDatagram+1)), rpc.ErrTooLarge, "an oversized datagram")
	largest := append([]byte("largest..."), make([]byte, MaxDatagram-10)...)
	for _, sent := range []struct {
		send    func(node.Process, []byte) error
		payload []byte
	}{{a.SendDatagram, []byte("voice")}, {a.SendDatagram, largest}, {a.SendDatagram, nil}, {a.SendBulk, largest}} {
		payload := sent.payload
		wait.Until(t, "a datagram arrives", func() bool { // loopback may lose some
			require.NoError(t, sent.send(b.peer(), payload))
			select {
			case got := <-arrived:
				return got == "a "+string(payload[:min(len(payload), 10)])
			default:
				return false
			}
		})
	}
	far := b.Status()[0]
	assert.GreaterOrEqual(t, far.DatagramsIn, uint64(4))
	var near Status
	wait.Until(t, "received datagrams are counted as sent", func() bool { // a moment after they were
		near = a.Status()[0]
		return near.DatagramsOut >= far.DatagramsIn
	})
	assert.Zero(t, near.DatagramsDropped)
}

func TestBulkDatagramsHaveLowerPriority(t *testing.T) {
	var c connection
	c.outgoing.init(datagramQueue)
	c.bulk.init(bulkQueue)
	c.bulk.push(make([]byte, MaxDatagram))
	c.outgoing.push([]byte("voice"))
	for _, want := range []int{len("voice"), MaxDatagram} {
		packet, _ := c.pack(make([]byte, sequenceSize, packetSize))
		require.Len(t, packet, sequenceSize+lengthSize+want)
	}
}

// The ring is compared with a slice.
func TestDatagramRingDropsOldest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var ring datagramRing
		ring.init(datagramQueue)
		var list [][]byte
		next := uint32(0)
		push := func() {
			b := binary.BigEndian.AppendUint32(nil, next)
			next++
			full := len(list) == datagramQueue
			require.Equal(t, full, ring.push(b), "with %d in the queue", len(list))
			if list = append(list, bytes.Clone(b)); full {
				list = list[1:]
			}
			b[0] = 99 // the ring has a copy
		}
		t.Repeat(map[string]func(*rapid.T){
			"push": func(*rapid.T) { push() },
			"many": func(t *rapid.T) {
				for range rapid.IntRange(1, 2*datagramQueue).Draw(t, "n") {
					push()
				}
			},
			"pack": func(t *rapid.T) {
				room := rapid.IntRange(0, 2*datagramQueue).Draw(t, "room")
				packet, n := ring.pack(make([]byte, sequenceSize, sequenceSize+room*(lengthSize+4)))
				require.Equal(t, min(room, len(list)), n)
				require.True(t, readPacket(packet, func(i uint32, b []byte) { require.Equal(t, list[i], b) }))
				list = list[n:]
			},
		})
	})
}

// Sequence numbers are dropped and reordered, including across wraparound.
func TestArrivalsCountLoss(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var a arrivals
		start := rapid.SampledFrom([]uint32{0, 1000, 1<<31 - 500, 1<<32 - 500}).Draw(t, "start")
		a.expected.Store(uint64(start))
		a.received.Store(uint64(start))
		const n = 1000
		var missing uint64
		var coming []uint32
		for i := range uint32(n - 1) {
			if rapid.IntRange(0, 9).Draw(t, "lost") == 0 {
				missing++
				continue
			}
			coming = append(coming, start+i)
		}
		for i := range coming {
			if j := min(i+rapid.IntRange(0, 3).Draw(t, "late"), len(coming)-1); j != i {
				coming[i], coming[j] = coming[j], coming[i]
			}
		}
		for _, sequence := range coming {
			a.record(sequence)
		}
		a.record(start + n - 1) // so that the last ones are missed
		require.Equal(t, missing, a.lost())
	})
}
