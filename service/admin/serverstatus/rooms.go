package serverstatus

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
	"hubbub/room/live"
)

// kindRelays is the RPC that returns a node's Host.Relays. A client may use the TURN server of any node.
const kindRelays = "turn_relays"

const (
	maxRooms        = 50 // per response
	maxParticipants = 50 // per room
	inspectors      = 8  // rooms inspected concurrently
)

type liveRoomsParams struct {
	// Only rooms whose name contains this text.
	Search string `json:"search,omitempty"`
}

type liveRoomsResult struct {
	// The 50 largest rooms, those with the worst connection first.
	Rooms []liveRoom `json:"rooms"`
	// The number of matching rooms.
	Total int `json:"total"`
}

// liveRoom is a LiveRoom of the protocol: a room with participants, for the server's owners.
type liveRoom struct {
	Name string `json:"name"`
	// The number of participants.
	Participants int  `json:"participants"`
	Recording    bool `json:"recording,omitempty"`
	// Up to 50 of the first 1,000 participants, the worst connections first. Empty if the room's nodes did not respond.
	People []liveParticipant `json:"people"`
}

// liveParticipant is a LiveParticipant of the protocol: a participant and their media connection.
type liveParticipant struct {
	User  identity.User `json:"user"`
	Role  room.Role     `json:"role"`
	Muted bool          `json:"muted"`
	// As `sound` in `inspect_room`. `none`: the participant has no media connection.
	Quality string `json:"quality" enum:"lost,poor,fair,good,none"`
	// `tcp` and `turn` (the server's relay, over TCP or TLS) are fallbacks for networks that block UDP, and turn packet
	// loss into delay. So does `websocket`, which needs only HTTPS and carries no video. Absent until the connection is
	// established.
	Transport string `json:"transport,omitempty" enum:"udp,tcp,turn,websocket"`
	// Round-trip time in milliseconds; absent until measured.
	RoundTrip float64 `json:"roundTrip,omitempty"`
	// Packet loss from the participant to the server, from 0 to 1. It affects how they sound to others.
	LossUp float64 `json:"lossUp"`
	// Packet loss from the server to the participant. It affects what they hear.
	LossDown float64 `json:"lossDown"`
}

// rank is lowest for the worst quality.
func (p liveParticipant) rank() int {
	return slices.Index([]string{"lost", "poor", "fair", "good", "none"}, p.Quality)
}

func (r liveRoom) rank() int {
	if len(r.People) == 0 {
		return -1
	}
	return min(r.People[0].rank(), liveParticipant{Quality: "good"}.rank())
}

// liveRooms returns the rooms that have participants, with each one's connection quality and transport. Calls and voice
// whispers are not included. Requires the owner role or an API key.
func (s *Service) liveRooms(ctx context.Context, c caller.Caller, in liveRoomsParams) (caller.Continuation, error) {
	return s.authorized(ctx, c, func() (any, error) {
		sizes, search := s.cfg.Rooms.List(ctx), strings.ToLower(in.Search)
		maps.DeleteFunc(sizes, func(name string, _ int) bool {
			return room.IsCall(name) || !strings.Contains(strings.ToLower(name), search)
		})
		names := slices.SortedFunc(maps.Keys(sizes),
			func(a, b string) int { return cmp.Or(sizes[b]-sizes[a], cmp.Compare(a, b)) })
		rooms := make([]liveRoom, min(len(names), maxRooms))
		relays := s.relays(ctx)
		ctx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		var inspecting errgroup.Group
		inspecting.SetLimit(inspectors)
		for i := range rooms {
			inspecting.Go(func() error {
				rooms[i] = liveRoom{Name: names[i], Participants: sizes[names[i]], People: []liveParticipant{}}
				if found, err := s.cfg.Rooms.Inspect(ctx, names[i]); err == nil {
					rooms[i].Participants, rooms[i].Recording, rooms[i].People = found.Total,
						found.Info.Recording.ID != "", participantsOf(found, relays)
				}
				return nil
			})
		}
		err := inspecting.Wait()
		slices.SortStableFunc(rooms, func(a, b liveRoom) int { return a.rank() - b.rank() })
		return liveRoomsResult{Rooms: rooms, Total: len(names)}, err
	})
}

func participantsOf(found live.Inspection, relays map[netip.AddrPort]bool) []liveParticipant {
	all := make([]liveParticipant, len(found.First))
	for i, inside := range objects.InteriorOf(found).People {
		p := found.First[i]
		all[i] = liveParticipant{
			User:    identity.User{ID: p.User, Name: p.Name},
			Role:    p.Role,
			Muted:   p.Muted,
			Quality: "none",
		}
		if c := inside.Connection; c != nil {
			all[i].Quality, all[i].RoundTrip, all[i].LossUp, all[i].LossDown = c.Sound, c.RoundTrip, c.LossUp,
				c.LossDown
		}
		switch route := found.Qualities[p.ID].Route; {
		case route.WebSocket:
			all[i].Transport = "websocket"
		case route.TCP:
			all[i].Transport = "tcp"
		case relays[route.Client]:
			all[i].Transport = "turn"
		case route.Client.IsValid():
			all[i].Transport = "udp"
		}
	}
	slices.SortStableFunc(all, func(a, b liveParticipant) int { return a.rank() - b.rank() })
	return all[:min(len(all), maxParticipants)]
}

// relays returns the TURN relay addresses of all nodes.
func (s *Service) relays(ctx context.Context) map[netip.AddrPort]bool {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	own, _ := s.serveRelays(ctx, node.Process{}, struct{}{}) // never fails
	all := make(map[netip.AddrPort]bool)
	for _, addresses := range append(rpc.CallAll[[]netip.AddrPort](ctx, s.cfg.Nodes, kindRelays, struct{}{}), own) {
		for _, a := range addresses {
			all[a] = true
		}
	}
	return all
}

func (s *Service) serveRelays(context.Context, node.Process, struct{}) ([]netip.AddrPort, error) {
	if s.cfg.Relays == nil {
		return nil, nil
	}
	return s.cfg.Relays(), nil
}
