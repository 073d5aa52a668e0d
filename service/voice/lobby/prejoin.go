package lobby

import (
	"context"
	"net/http"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog"
)

const (
	// maxPreJoinUsers limits the participants listed in pre-join info.
	maxPreJoinUsers = 12
	// maxSpellings limits the similarly spelled persistent rooms tried when the requested room is empty.
	maxSpellings = 4
)

type doorQuery struct {
	// The room's name.
	Room string `json:"room"`
}

// preJoin shows who is in a room to a user who may join it.
func (s *Service) preJoin(ctx context.Context, who caller.Viewer, r *http.Request) (any, error) {
	name := r.URL.Query().Get("room")
	if err := identity.CheckIdentifier("room", name); err != nil {
		return nil, err
	}
	if room.IsCall(name) {
		return nil, wire.NotFound("no such room")
	}
	view, err := s.preJoinView(ctx, who, name)
	if err != nil || view.Participants > 0 {
		return view, err
	}
	if s.cfg.IsPersistent(name) {
		return view, nil
	}
	for _, other := range s.cfg.Catalog.NameVariants(ctx, name, maxSpellings) {
		if found, err := s.preJoinView(ctx, who, other); err == nil {
			return found, nil
		}
	}
	return view, nil
}

type lobbyResult struct {
	// Up to 50, by descending participant count.
	Rooms []roomcatalog.View `json:"rooms"`
}

// occupied lists the occupied persistent rooms that the caller may join.
func (s *Service) occupied(ctx context.Context, who caller.Viewer, _ *http.Request) (any, error) {
	views := s.cfg.Catalog.Occupied(ctx, who.Identity, who.Network)
	s.addProfiles(ctx, views...)
	return lobbyResult{views}, nil
}

// addProfiles sets the participants' colors and bot marks, which a visitor cannot look up before connecting.
func (s *Service) addProfiles(ctx context.Context, views ...roomcatalog.View) {
	var users []string
	for _, view := range views {
		for i, person := range view.People {
			users, view.People[i].Bot = append(users, person.ID), s.cfg.IsBot(person.ID)
		}
	}
	if s.cfg.Hues == nil || len(users) == 0 {
		return
	}
	hues := s.cfg.Hues(ctx, users)
	for _, view := range views {
		for i, person := range view.People {
			view.People[i].Hue = hues[person.ID]
		}
	}
}

// preJoinView returns a room's pre-join info, or the error that joining it would return.
func (s *Service) preJoinView(ctx context.Context, who caller.Viewer, name string) (view roomcatalog.View, err error) {
	inside, err := s.Preview(ctx, who, name)
	if err != nil {
		return view, err
	}
	view = s.cfg.Catalog.ViewOf(name, len(inside.Users),
		usersOf(inside.Users[:min(len(inside.Users), maxPreJoinUsers)]))
	view.Recorded, view.Encrypted, view.Transcribing = inside.Recorded, inside.Encrypted, inside.Transcribing
	if len(inside.Users) == 0 {
		inside.Broadcast = s.cfg.WaitingBroadcast(name)
	}
	view.Broadcast = inside.Broadcast.OrNil()
	s.addProfiles(ctx, view)
	return view, nil
}

// Preview describes a room, or returns the error that joining it would return.
func (s *Service) Preview(ctx context.Context, who caller.Viewer, name string) (live.Preview, error) {
	if err := s.cfg.Catalog.Admit(name, who.Identity, who.Network); err != nil {
		return live.Preview{}, err
	}
	return s.cfg.Preview(ctx, name, s.cfg.JoinRequest(name, who.Identity, who.Network))
}

func usersOf(inside []live.User) []identity.User {
	users := make([]identity.User, len(inside))
	for i, p := range inside {
		users[i] = identity.User{ID: p.ID, Name: p.Name}
	}
	return users
}
