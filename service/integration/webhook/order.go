package webhook

import (
	"context"
	"slices"
	"strings"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// kindSync asks a room's owner node to commit the room's pending events.
const kindSync = "webhook_sync"

// syncTimeout bounds how long a message waits for an owner node or a database that does not respond.
const syncTimeout = 3 * time.Second

type syncRequest struct {
	Room string `json:"room"`
}

// OrdersMessages reports whether a receiver gets both the messages of rooms and their presence
// events, so that the order between the two matters.
func (h *Hooks) OrdersMessages() bool { return h.ordersMessages }

func wantsMessagesAndPresence(r Receiver) bool {
	wantsAny := func(prefixes ...string) bool {
		return slices.ContainsFunc(Kinds(), func(kind string) bool {
			group, _, _ := strings.Cut(kind, ".")
			return r.wants(kind) && slices.Contains(prefixes, group)
		})
	}
	return wantsAny("message", "recording") && wantsAny("room", "participant")
}

// Sync waits until the events of everything that has happened in a room so far are committed. Call
// it before storing a message: presence events are queued by the room's owner node and messages by
// the sender's, and this puts them in causal order. It gives up when the owner node or the database
// is unavailable, since chat must keep working then.
func (h *Hooks) Sync(ctx context.Context, room string) {
	if !h.OrdersMessages() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	owner, remote := h.rooms.FlushEvents(ctx, room)
	if remote && h.isShared() {
		if _, err := rpc.Call[struct{}](ctx, h.Nodes, owner, kindSync, syncRequest{room}); err != nil {
			h.Log.Debug("webhook events not synchronized with the owner node", "room", room, "node", owner.Name,
				"err", err)
		}
	}
}

func (h *Hooks) serveSync(ctx context.Context, _ node.Process, r syncRequest) (struct{}, error) {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	h.rooms.FlushEvents(ctx, r.Room)
	return struct{}{}, nil
}

// Flush waits until the events queued for a room are committed, the database is unavailable, or ctx ends.
func (h *Hooks) Flush(ctx context.Context, room string) {
	_ = h.notes.Wait(ctx, func(n *note) bool { return n.room == room }) // the caller goes on in any case
}
