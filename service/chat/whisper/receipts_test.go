package whisper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

func TestAcknowledgementReleasesAllWaitingSenders(t *testing.T) {
	r, ana := newReceipts(), quota.Key{User: "ana"}
	first, again := r.claim("1", "ben", ana), r.claim("1", "ben", ana)
	r.release(first, ana)
	r.acknowledge("cleo", "1") // not the recipient
	require.False(t, wait.IsClosed(again.acknowledged), "another user acknowledged it")
	r.acknowledge("ben", "1")
	r.acknowledge("ben", "1")
	<-again.acknowledged
	r.release(again, ana)
	require.Empty(t, r.awaited)
}

// Others can still wait for an acknowledgement.
func TestReceiptsOfOneSenderAreBounded(t *testing.T) {
	r := newReceipts()
	n := 0
	for r.claim(fmt.Sprint(n), "ben", quota.Key{User: "mallory"}) != nil {
		n++
	}
	require.Equal(t, maxAwaited/2, n)
	require.NotNil(t, r.claim("another", "ben", quota.Key{User: "ana"}))
}

func TestAcknowledgementMayPrecedeReplicatedWhisper(t *testing.T) {
	inbox := NewDatabase(database.File(t), DefaultLimits(), time.Now)
	w := &Whispers{Config: Config{Inbox: inbox}, receipts: newReceipts(), settled: newSettled()}
	_, err := w.handleAcknowledged(t.Context(), node.Process{}, acknowledgement{User: "ben", Whisper: "read"})
	require.NoError(t, err)
	for _, id := range []string{"read", "unread"} {
		copied, _ := json.Marshal(Whisper{ID: id, From: "ana", To: "ben", Text: "psst", Time: time.Now()})
		_, err = w.handleStore(t.Context(), node.Process{}, storeRequest{[]json.RawMessage{copied}})
		require.NoError(t, err)
	}
	waiting, err := inbox.Pending(t.Context(), "ben")
	require.NoError(t, err)
	require.Len(t, waiting, 1)
	require.Equal(t, "unread", waiting[0].ID)
}

func TestNodeThatMissesAWhisperSyncsLater(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		here := gossip.Listen(t, network, "here")
		busy, looks := gossip.Listen(t, network, "busy", here), make(chan string, 8)
		rpc.Handle(
			busy,
			kindWhisper,
			func(_ context.Context, _ node.Process, q deliverRequest) (deliverResponse, error) {
				if q.Whisper == nil {
					looks <- q.User
				}
				return deliverResponse{}, errUnavailable
			},
		)
		require.NoError(t, errors.Join(here.Start(gossip.NoRooms{}), busy.Start(gossip.NoRooms{})))
		gossip.Meet(t, here, busy)
		w := &Whispers{Config: Config{Nodes: here, Hub: new(online.Hub)}, ctx: t.Context()}
		(&outgoing{whispers: w, whisper: Whisper{To: "ben"}, stored: true, routed: make(chan struct{})}).deliverRemote()
		require.Equal(t, "ben", wait.Receive(t, "an inbox read", looks))
	})
}
