package server

import (
	"net/http"
	"time"

	"hubbub/api/wire"
)

// RoomView is a room as operators see it.
type RoomView struct {
	Owner        string `json:"owner"`
	Epoch        uint64 `json:"epoch"`
	Participants int    `json:"participants"`
}

// Member describes a cluster node for operators.
type Member struct {
	Name  string `json:"name"`
	Boot  string `json:"boot"`
	Addr  string `json:"addr"`
	State string `json:"state"` // "alive", or "leaving" while it drains
}

// LinkView is this node's connection to another one as operators see it.
type LinkView struct {
	Node    string    `json:"node"`
	RTT     float64   `json:"rttMs"` // smoothed
	Loss    float64   `json:"loss"`  // of the datagrams that came, 0 to 1
	Streams int       `json:"streams"`
	Since   time.Time `json:"since"`
}

// ClusterView is the service as a node sees it.
type ClusterView struct {
	Node    string              `json:"node"`
	Members []Member            `json:"members"`
	Rooms   map[string]RoomView `json:"rooms"`
	Links   []LinkView          `json:"links"`
}

// ClusterView serves what this node knows of the cluster, as JSON. A node without others describes
// itself as self.
func (s *Server) ClusterView(self Member) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		view := ClusterView{Node: s.nodes.Self().Name, Rooms: map[string]RoomView{}, Links: []LinkView{}}
		if s.nodes.IsStandalone() {
			alone := self // requests run in parallel
			alone.Name, alone.Boot, alone.State = s.nodes.Self().Name, s.nodes.Self().Boot, memberState(s.Draining())
			view.Members = []Member{alone}
			for name, n := range s.rooms.List(r.Context()) {
				view.Rooms[name] = RoomView{Owner: s.nodes.Self().Name, Epoch: 1, Participants: n}
			}
		} else {
			s.viewCluster(r, &view)
		}
		wire.WriteJSON(w, http.StatusOK, view)
	})
}

func memberState(draining bool) string {
	if draining {
		return "leaving"
	}
	return "alive"
}

func (s *Server) viewCluster(r *http.Request, view *ClusterView) {
	for _, n := range s.nodes.Members.Alive() {
		view.Members = append(view.Members, Member{
			Name: n.Name, Boot: n.Boot, Addr: n.Addr.String(), State: memberState(n.Draining),
		})
	}
	participants := s.rooms.List(r.Context())
	for _, claim := range s.nodes.Directory.Claims() {
		view.Rooms[claim.Room] = RoomView{
			Owner:        claim.Owner.Name,
			Epoch:        claim.Epoch,
			Participants: participants[claim.Room],
		}
	}
	for _, l := range s.nodes.Links.Status() {
		view.Links = append(view.Links, LinkView{
			Node:    l.Peer.Name,
			RTT:     float64(l.RTT.Microseconds()) / 1000,
			Loss:    l.Loss,
			Streams: l.Streams,
			Since:   l.Since,
		})
	}
}
