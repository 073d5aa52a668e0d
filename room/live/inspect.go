package live

import (
	"context"
	"encoding/json"
	"maps"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// kindInspect is the RPC that returns a node's part of an Inspection.
const kindInspect = "conditions"

// MaxInspected is the maximum number of participants in an Inspection.
const MaxInspected = 1000

// Inspection describes a room, its participants and their connection quality.
type Inspection struct {
	Info  room.Info          `json:"info"`
	Total int                `json:"total"`  // number of participants
	First []room.Participant `json:"people"` // up to MaxInspected, in join order
	// Qualities has an entry for each participant with media, by participant ID.
	Qualities map[string]sfu.Quality `json:"qualities"`
}

type inspectRequest struct {
	Room string `json:"room"`
	// People also requests Info, Total and First. A node without a replica sets it.
	People bool `json:"people"`
}

// Inspect collects a room's state from all nodes. It returns ErrEmptyRoom if the room is empty, with the Info of one
// that is still recorded.
func (rs *Rooms) Inspect(ctx context.Context, name string) (Inspection, error) {
	found, _ := rs.serveInspect(ctx, rs.self, inspectRequest{name, true}) // never fails
	if !rs.nodes.IsStandalone() {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		for _, remote := range rpc.CallAll[Inspection](ctx, rs.nodes, kindInspect, inspectRequest{name, found.Total == 0}) {
			if remote.Info.Version > found.Info.Version {
				found.Info, found.Total, found.First = remote.Info, remote.Total, remote.First
			}
			maps.Copy(found.Qualities, remote.Qualities)
		}
		claim, known := rs.nodes.Directory.Known(name)
		if found.Total == 0 && found.Info.Recording.ID == "" && known && claim.Owner != rs.self {
			return found, UnavailableError("owner node is unavailable")
		}
	}
	if found.Total == 0 {
		return found, ErrEmptyRoom
	}
	return found, nil
}

func (rs *Rooms) serveInspect(_ context.Context, _ node.Process, q inspectRequest) (Inspection, error) {
	in := Inspection{Qualities: make(map[string]sfu.Quality)}
	r := rs.find(q.Room)
	if r == nil {
		return in, nil
	}
	r.read(func(state *replica.Replica) {
		first := state.Room().First(MaxInspected)
		for _, p := range first {
			if m := r.members[p.ID]; m != nil && m.peer != nil {
				in.Qualities[p.ID] = m.peer.Quality()
			}
		}
		if q.People {
			in.Info, in.Total, in.First = state.Room().Info(), state.Room().Len(), first
		}
	})
	size := 0
	for i, p := range in.First {
		encoded, err := json.Marshal(p)
		if err != nil {
			return in, err
		}
		if size += len(encoded); size > rpc.MaxBody*3/4 { // leave space for Qualities
			in.First = in.First[:i]
			break
		}
	}
	return in, nil
}
