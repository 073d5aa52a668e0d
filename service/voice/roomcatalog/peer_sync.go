package roomcatalog

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	// kindCatalog requests a node's in-memory catalog. A node that starts during a database outage needs it to admit
	// anyone to a room.
	kindCatalog = "rooms known"

	// maxPageBytes approximately limits a response, which may exceed it by one room's decisions. Links between nodes
	// carry 1 MiB (rpc.MaxBody).
	maxPageBytes = 400 << 10
	// roomSize and decisionSize are approximate encoded sizes, excluding free text.
	roomSize, decisionSize = 500, 200
	peerSyncTimeout        = 5 * time.Second
)

type catalogRequest struct {
	After int64 `json:"after"` // cursor: the last room key received
}

type catalogResponse struct {
	Rooms  []roomdb.Room     `json:"rooms"` // ordered by key
	People []roomdb.Decision `json:"people"`
	More   bool              `json:"more"`
}

var errNotLoaded = errors.New("room catalog not loaded")

// handleCatalog returns one page of the catalog.
func (r *Rooms) handleCatalog(_ context.Context, _ node.Process, after catalogRequest) (catalogResponse, error) {
	c := r.current.Load()
	if !c.loaded {
		return catalogResponse{}, errNotLoaded
	}
	var page catalogResponse
	size := 0
	for _, e := range slices.SortedFunc(maps.Values(c.byKey), func(a, b *entry) int { return cmp.Compare(a.Key, b.Key) }) {
		if e.Key <= after.After {
			continue
		}
		if size > maxPageBytes {
			page.More = true
			break
		}
		page.Rooms = append(page.Rooms, e.Room)
		page.People = slices.AppendSeq(page.People, maps.Values(e.people))
		size += roomSize + len(e.Title) + len(e.Topic) + decisionSize*len(e.people)
	}
	return page, nil
}

// syncFromPeer loads the catalog from another node, for use until the database is available.
func (r *Rooms) syncFromPeer(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, peerSyncTimeout)
	defer cancel()
	r.loadMu.Lock()
	defer r.loadMu.Unlock()
	for _, other := range r.cfg.Nodes.Others() {
		snapshot, err := r.fetchCatalog(ctx, other.Process)
		if err != nil {
			r.log.Debug("failed to fetch the room catalog from a peer", "node", other.Name, "err", err)
			continue
		}
		r.log.Info("room catalog loaded from a peer until the database is available", "node", other.Name,
			"rooms", len(snapshot.Rooms))
		for _, name := range r.applyChanges(snapshot, true) {
			r.cfg.Moderation.Configure(name)
		}
		return
	}
}

func (r *Rooms) fetchCatalog(ctx context.Context, other node.Process) (snapshot roomdb.Changes, err error) {
	for after := int64(0); ; {
		page, err := rpc.Call[catalogResponse](ctx, r.cfg.Nodes, other, kindCatalog, catalogRequest{after})
		if err != nil {
			return snapshot, err
		}
		snapshot.Rooms, snapshot.People = append(snapshot.Rooms, page.Rooms...), append(snapshot.People, page.People...)
		if !page.More || len(page.Rooms) == 0 {
			return snapshot, nil
		}
		after = page.Rooms[len(page.Rooms)-1].Key
	}
}
