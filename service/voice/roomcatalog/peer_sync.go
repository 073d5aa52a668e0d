package roomcatalog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"hubbub/api/mirror"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	// kindCatalog requests a node's in-memory catalog. A node without the database needs it to decide whom to admit.
	kindCatalog = "rooms known"

	// maxPageBytes approximately limits a response, which may exceed it by one room's decisions. Links between nodes
	// carry 1 MiB (rpc.MaxBody).
	maxPageBytes = 400 << 10
	// roomSize and decisionSize are approximate encoded sizes, excluding free text.
	roomSize, decisionSize = 500, 200
)

type catalogRequest struct {
	After int64 `json:"after"` // cursor: the last room key received
}

type catalogResponse struct {
	Rooms  []roomdb.Room     `json:"rooms"` // ordered by key
	People []roomdb.Decision `json:"people"`
	More   bool              `json:"more"`
}

// handleCatalog returns one page of the catalog.
func (r *loader) handleCatalog(_ context.Context, _ node.Process, after catalogRequest) (catalogResponse, error) {
	c := r.current.Load()
	if !c.loaded {
		return catalogResponse{}, mirror.ErrNotLoaded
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

// Copy implements [mirror.Cache].
func (r *loader) Copy(ctx context.Context, from node.Process, _ time.Time) error {
	var snapshot roomdb.Changes
	for after := int64(0); ; after = snapshot.Rooms[len(snapshot.Rooms)-1].Key {
		page, err := rpc.Call[catalogResponse](ctx, r.cfg.Nodes, from, kindCatalog, catalogRequest{after})
		if err != nil {
			return err
		}
		snapshot.Rooms, snapshot.People = append(snapshot.Rooms, page.Rooms...), append(snapshot.People, page.People...)
		if !page.More || len(page.Rooms) == 0 {
			r.load(snapshot, true)
			return nil
		}
	}
}
