package mirror

import (
	"context"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// A table's name and this suffix is the RPC kind that returns a node's version.
const kindVersion = " version"

// version says how current a node's copy is.
type version struct {
	Node   node.Process `json:"node,omitzero"` // set in a response
	Last   int64        `json:"last"`          // the last change number, or 0 if the table has none
	ReadAt time.Time    `json:"readAt"`        // when the read of the database began
}

// isAfter prefers change numbers, which need no synchronized clocks and do not change with each poll.
func (v version) isAfter(other version) bool {
	if v.Last > 0 || other.Last > 0 {
		return v.Last > other.Last
	}
	return v.ReadAt.After(other.ReadAt)
}

func (m *Mirror) serveVersion(context.Context, node.Process, struct{}) (version, error) {
	own := m.version.Load()
	if own == nil {
		return version{}, ErrNotLoaded
	}
	return version{m.cfg.Nodes.Self(), own.Last, own.ReadAt}, nil
}

// copyFromPeer takes the most current copy of the other nodes, unless this node's is as current.
func (m *Mirror) copyFromPeer(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	all := rpc.CallAll[version](limited, m.cfg.Nodes, m.cfg.Name+kindVersion, struct{}{})
	slices.SortFunc(all, func(a, b version) int { return b.ReadAt.Compare(a.ReadAt) })
	for _, other := range m.cfg.Nodes.Others() {
		all = append(all, version{Node: other.Process}) // better than none
	}
	for _, v := range all {
		isOutdated := func() bool { own := m.version.Load(); return own == nil || v.isAfter(*own) }
		if !isOutdated() {
			continue
		}
		if err := m.exclusively(ctx, func(ctx context.Context) error {
			if !isOutdated() {
				return nil
			}
			m.fullLoadAt = time.Time{} // the peer may have changes that are never saved
			err := m.cache.Copy(ctx, v.Node, v.ReadAt)
			if err == nil {
				m.version.Store(&v)
			}
			return err
		}); err != nil {
			m.cfg.Log.Debug("failed to copy a mirrored table from a peer", "node", v.Node.Name, "err", err)
		}
	}
}
