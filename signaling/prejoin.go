package signaling

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog"
)

const (
	// maxPreJoinUsers limits the participants listed in pre-join info.
	maxPreJoinUsers = 12
	preJoinTimeout  = 2 * time.Second
	// Rate limit for pre-join requests, per network.
	preJoinPerSecond = 5
	preJoinBurst     = 100
	// maxSpellings limits the similarly spelled persistent rooms tried when the requested room is empty.
	maxSpellings = 4
)

// visitor is a person who has not joined a room, and may have no session.
type visitor struct {
	identity.Identity

	network netip.Prefix
}

type doorQuery struct {
	// The room's name.
	Room string `json:"room"`
}

// PreJoin shows who is in a room to a user who may join it.
func (s *Server) PreJoin() http.Handler {
	return s.visitorHandler(func(ctx context.Context, who visitor, r *http.Request) (any, error) {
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
		if _, lasts := s.catalog.Find(name); lasts {
			return view, nil
		}
		for _, other := range s.catalog.NameVariants(ctx, name, maxSpellings) {
			if found, err := s.preJoinView(ctx, who, other); err == nil {
				return found, nil
			}
		}
		return view, nil
	})
}

type lobbyResult struct {
	// Up to 50, by descending participant count.
	Rooms []roomcatalog.View `json:"rooms"`
}

// Lobby lists the occupied persistent rooms that the caller may join.
func (s *Server) Lobby() http.Handler {
	return s.visitorHandler(func(ctx context.Context, who visitor, _ *http.Request) (any, error) {
		return lobbyResult{s.catalog.Occupied(ctx, who.Identity, who.network)}, nil
	})
}

// preJoinView returns a room's pre-join info, or the error that joining it would return.
func (s *Server) preJoinView(ctx context.Context, who visitor, name string) (view roomcatalog.View, err error) {
	inside, err := s.inside(ctx, who, name)
	if err != nil {
		return view, err
	}
	view = s.catalog.ViewOf(name, len(inside.Users), usersOf(inside.Users[:min(len(inside.Users), maxPreJoinUsers)]))
	view.Recorded, view.Encrypted, view.Transcribing = inside.Recorded, inside.Encrypted, inside.Transcribing
	if len(inside.Users) == 0 {
		inside.Broadcast = s.broadcasts.Waiting(name)
	}
	view.Broadcast = inside.Broadcast.OrNil()
	return view, nil
}

// inside describes a room, or returns the error that joining it would return.
func (s *Server) inside(ctx context.Context, who visitor, name string) (live.Preview, error) {
	if err := s.catalog.Admit(name, who.Identity, who.network); err != nil {
		return live.Preview{}, err
	}
	return s.rooms.Preview(ctx, name, s.sessions.joinRequest(name, who.Identity, who.network))
}

func usersOf(people []live.User) []identity.User {
	users := make([]identity.User, len(people))
	for i, p := range people {
		users[i] = identity.User{ID: p.ID, Name: p.Name}
	}
	return users
}

// visitorHandler adapts a room query to HTTP, with the protocol's result and error formats.
func (s *Server) visitorHandler(handle func(context.Context, visitor, *http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var view any
		var err error
		if wait := s.rateLimitOf(r, s.preJoinRate)(time.Now(), 1); wait > 0 {
			err = wire.RateLimited(wait)
		} else {
			ctx, cancel := context.WithTimeout(r.Context(), preJoinTimeout)
			defer cancel()
			var who visitor
			if who, err = s.visitorOf(ctx, r); err == nil {
				view, err = handle(ctx, who, r)
			}
		}
		w.Header().Set("Cache-Control", "no-store")
		if err != nil {
			wire.WriteError(w, objects.ErrorOf(err))
			return
		}
		wire.WriteJSON(w, http.StatusOK, view)
	})
}

// visitorOf authenticates a request by API key, token, guest token or cookie. Anyone else is a new guest, if the server
// allows guests.
func (s *Server) visitorOf(ctx context.Context, r *http.Request) (visitor, error) {
	if key, given, err := s.byAPIKey(r); given {
		return visitor{Identity: key}, err
	}
	token, _ := wire.Bearer(r)
	network := s.cfg.Proxies.NetworkOf(r)
	guest, err := s.sessions.tokens.Guest("Visitor")
	if err != nil {
		return visitor{}, err
	}
	if same := s.sessions.restoreGuest(ctx, guest, token); same.User != guest.User {
		guest, token = same, ""
	}
	who, given, err := s.sessions.byToken(ctx, credentials{
		token: token, cookie: s.browserInfoOf(r).cookie, network: s.quotaNetworkOf(r), name: guest.User.Name, named: true,
	})
	switch {
	case given:
		return visitor{who, network}, err
	case !s.sessions.tokens.HaveGuests():
		return visitor{}, wire.Unauthorized("a token is needed")
	}
	return visitor{guest, network}, nil
}
