package signaling

import (
	"context"
	"net/http"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/chat/conversation"
	"hubbub/service/user/accounts"
)

// browserInfo is what a handshake reveals about the web page that sent it.
type browserInfo struct {
	origin string // empty for non-browser clients
	cookie string // the browser's device token, if it is signed in
}

func (s *Server) browserInfoOf(r *http.Request) browserInfo {
	info := browserInfo{origin: r.Header.Get("Origin")}
	if s.people != nil {
		info.cookie = s.people.TrustedCookie(r)
	}
	return info
}

// credentials are what a client authenticates with.
type credentials struct {
	token, resume string
	guest         string // the guest token of an earlier session
	cookie        string
	network       netip.Prefix // charged for the token lookup
	name          string
	named         bool // the client sent a name
}

// byToken authenticates the client's token or, failing that, its cookie. given is false if neither is present or
// applicable.
func (ss *sessions) byToken(ctx context.Context, by credentials) (who identity.Identity, given bool, err error) {
	if who, invited := ss.invited(ctx, by); invited {
		return who, true, nil
	}
	switch {
	case accounts.IsToken(by.token):
		if ss.server.people == nil {
			return who, true, wire.Unauthorized("this server has no accounts")
		}
		who, err = ss.server.people.Authenticate(ctx, by.token, by.network)
		return who, true, err
	case by.token != "" && ss.tokens.HaveTokens():
		if who, err = ss.tokens.ByToken(by.token, by.name); err == nil {
			err = ss.server.people.CheckBan(who)
		}
		return who, true, err
	}
	if by.token != "" && ss.server.people != nil {
		if who, is, err := identity.ByInvitation(ss.server.people.InvitationKey(), by.token, by.name); is {
			return who, true, err
		}
	}
	if by.cookie != "" && ss.server.people != nil {
		who, err = ss.server.people.Authenticate(ctx, by.cookie, by.network)
		// Browsers keep sending the cookie of a signed-out device. Such users may still connect as guests.
		refused := objects.ErrorOf(err)
		return who, err == nil || refused.Code != http.StatusUnauthorized || !by.named && by.resume == "", err
	}
	return who, false, nil
}

// invited authenticates a signed-in browser that has opened an invitation. The user keeps their account and gains
// access to the room.
func (ss *sessions) invited(ctx context.Context, by credentials) (who identity.Identity, invited bool) {
	if by.token == "" || by.cookie == "" || ss.server.people == nil {
		return who, false
	}
	grants, is := ss.tokens.InvitedTo(by.token, ss.server.people.InvitationKey())
	if !is {
		return who, false
	}
	who, err := ss.server.people.Authenticate(ctx, by.cookie, by.network)
	if persistent, found := ss.server.catalog.Find(grants.Room); err == nil && found && grants.Names(persistent.Name, persistent.CreatedAt) {
		err = ss.server.catalog.Invite(ctx, who.User, []string{grants.Room})
	}
	if err != nil {
		ss.log.Debug("invitation not added to account, continuing as guest", "room", grants.Room, "err", err)
	}
	return who, err == nil
}

// SignOut implements [accounts.Sessions].
func (ss *sessions) SignOut(user string, ended func(device string) bool) {
	for _, c := range ss.hub.Known(user) {
		s := sessionOf(c.Seat)
		if device := s.identity().Device; device == "" || !ended(device) {
			continue
		}
		s.invalidate()
		s.close(closeSignedOut)
		ss.broadcastEnded(s.id)
		ss.retire(s) // in case it has no connection
	}
}

// disconnectTokenUser ends the sessions that a user has without an account.
func (ss *sessions) disconnectTokenUser(user string) {
	for _, c := range ss.hub.Known(user) {
		if s := sessionOf(c.Seat); s.identity().Device == "" {
			s.invalidate()
			s.close(closeRemoved)
			ss.broadcastEnded(s.id)
			ss.retire(s) // in case it has no connection
		}
	}
}

// Devices implements [accounts.Sessions].
func (ss *sessions) Devices(user string) (devices []string) {
	for _, c := range ss.hub.Known(user) {
		if device := sessionOf(c.Seat).identity().Device; device != "" {
			devices = append(devices, device)
		}
	}
	return devices
}

// Renew implements [accounts.Sessions].
func (ss *sessions) Renew(who identity.Identity) {
	for _, c := range ss.hub.Known(who.User.ID) {
		s := sessionOf(c.Seat)
		before, now := s.identity(), who
		if before.Device != "" {
			now.Device = before.Device
		}
		if before == now || now.Device == "" || before.Device == "" && !before.Guest {
			continue // unchanged, or the session uses an access token rather than the account
		}
		s.change(now)
		if now.User.Name != before.User.Name {
			ss.rename(s, now.User.Name)
		}
	}
}

// rename updates the name of the session's participant. It does not block.
func (ss *sessions) rename(s *session, name string) {
	in := s.seat.Room()
	if in == "" || room.IsCall(in) {
		return
	}
	ss.tasks.Go(func() {
		if err := s.seat.Update(ss.ctx, room.Change{Name: &name}, func(room.Participant) {}); err != nil {
			ss.log.Debug("failed to rename participant", "session", s.id, "err", err)
		}
		ss.setRoom(ss.ctx, s, s.seat.Room())
	})
}

// Guest implements [accounts.Sessions].
func (ss *sessions) Guest(ctx context.Context, resume string) (identity.User, bool) {
	who, _, err := ss.resume(ctx, resume)
	return who.User, err == nil && who.Guest
}

// home describes the server to the caller. It is nil without a database.
func (c *request) home(ctx context.Context) *accounts.Home {
	if c.server.people == nil {
		return nil
	}
	return c.server.people.Home(ctx, c.session.Identity, c.browser.origin)
}

// quotaNetworkOf returns the network that an HTTP request is charged to.
func (s *Server) quotaNetworkOf(r *http.Request) netip.Prefix {
	if s.cfg.Unlimited {
		return netip.Prefix{}
	}
	return s.cfg.Proxies.NetworkOf(r)
}

// AccountsHandler serves the HTTP endpoints of [accounts.Service].
func (s *Server) AccountsHandler() http.Handler {
	mux := http.NewServeMux()
	if s.people != nil {
		mux.Handle("/", s.people)
		mux.HandleFunc("GET "+conversation.LinkPath+"{conversation}/{seq}/{key}", func(w http.ResponseWriter, r *http.Request) {
			s.posts.ServeLink(w, r, s.quotaNetworkOf(r))
		})
		return mux
	}
	mux.HandleFunc("GET /v1/home", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		// There are no accounts without a database.
		wire.WriteJSON(w, http.StatusOK, accounts.Home{Registration: "closed", Guests: s.sessions.tokens.HaveGuests()})
	})
	return mux
}

// FirstOwner returns the setup link that creates the server's first owner, or "" if there is an owner or no database.
func (s *Server) FirstOwner(ctx context.Context) (string, error) {
	if s.people == nil {
		return "", nil
	}
	return s.people.FirstOwner(ctx)
}
