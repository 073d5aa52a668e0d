package push

import (
	"context"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/service/chat/conversation/postdb"
)

const (
	// kindViewing is the RPC that checks whether a user is viewing a conversation on another node.
	kindViewing    = "looking"
	viewingTimeout = time.Second
)

type viewingRequest struct {
	User         string    `json:"user"`
	Conversation postdb.ID `json:"conversation"`
}

func (n *Notifier) serveViewing(_ context.Context, _ node.Process, q viewingRequest) (bool, error) {
	return n.Conversations.IsViewing(q.User, q.Conversation), nil
}

// isViewing reports whether a user is viewing a conversation on any node that responds in time.
func (n *Notifier) isViewing(ctx context.Context, user string, id postdb.ID) bool {
	if n.Conversations.IsViewing(user, id) {
		return true
	}
	if n.Nodes.IsStandalone() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, viewingTimeout)
	defer cancel()
	return slices.Contains(rpc.CallAll[bool](ctx, n.Nodes, kindViewing, viewingRequest{user, id}), true)
}
