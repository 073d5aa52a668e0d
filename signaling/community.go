package signaling

import (
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/admin/timeouts"
	"hubbub/service/chat/conversation"
	"hubbub/service/user/directory"
	"hubbub/service/user/groups"
	"hubbub/service/user/privacy"
	"hubbub/service/voice/remotecontrol"
)

// community holds the services whose rules every node caches in package records.
type community struct {
	records   *records.Store
	directory *directory.Directory
	privacy   *privacy.Service
	groups    *groups.Service
	timeouts  *timeouts.Service
	remote    *remotecontrol.Service
	// wired is set once the whole server exists. Until then it has no clients, and changes need not be applied.
	wired atomic.Bool
}

// addRules creates the services that rooms and messages consult.
func (s *Server) addRules(hub *online.Hub) {
	s.records = records.New(s.ctx, records.Config{DB: s.cfg.Storage, Nodes: s.cfg.Nodes, Tasks: s.tasks, Log: s.log})
	s.directory = directory.New(s.cfg.Storage, hub)
	s.privacy = privacy.New(privacy.Config{Names: s.directory.Names, Records: s.records, Changed: s.privacyChanged})
	s.groups = groups.New(groups.Config{DB: s.cfg.Storage, Records: s.records, Names: s.directory.Names, Hub: hub, Log: s.log})
	s.cfg.SignInBy.Roles.Wanted = s.groups.FollowsProvider
}

// addControls creates the services that act on rooms and sessions. It comes last.
func (s *Server) addControls(hub *online.Hub) {
	s.remote = remotecontrol.New(s.ctx, remotecontrol.Config{
		Records: s.records, Hub: hub, Network: s.quotaNetworkOf, Changed: s.notifyUserState, Guard: s.guard, Log: s.log,
	})
	s.timeouts = timeouts.New(s.ctx, timeouts.Config{
		DB: s.cfg.Storage, Records: s.records, Users: s.directory, Hub: hub, ApplyRestrictions: s.rooms.ApplyRestrictions, Changed: s.sendUserState, Tasks: s.tasks, Log: s.log,
	})
	s.wired.Store(true)
}

func (s *Server) privacyChanged(users []string) {
	if !s.wired.Load() {
		return
	}
	s.rooms.ApplyBlocks(users)
	s.voiceWhispers.BlocksChanged()
	for _, user := range users {
		s.notifyUserState(user)
		s.endUnwantedCalls(user)
	}
}

func (s *Server) endUnwantedCalls(user string) {
	s.calls.EndUnwanted(user, s.privacy.HasBlocked, s.privacy.Status(user) == privacy.DoNotDisturb)
}

// restrictionOf implements [live.Config.Restriction].
func (s *Server) restrictionOf(name string, who room.JoinRequest) room.Restriction {
	if timeouts.Until(s.records, who.User, who.Origin, who.Since) != 0 {
		return room.InTimeout
	}
	if persistent, _ := s.catalog.Find(name); persistent.TextOnly {
		return room.InTextRoom
	}
	return room.Unrestricted
}

// isBarredByTimeout reports whether a request lets a user say something to others, or act on them as a host.
func isBarredByTimeout(method string, params json.RawMessage) bool {
	switch method {
	case "chat", "whisper", "post", "edit", "react", "pin", "typing", "press", "call", "aside", "play_sound", "add_sound", "send_caption",
		"make_room", "change_room", "remove_room", "set_room_role", "set_room_group", "remove_sound", "create_stream_key", "call_phone",
		"moderate", "mute_everyone", "move", "close_room", "lock", "invite", "allow_inviting", "set_quality":
		return true
	case "open_conversation":
		return hasAny(params, "name", "users")
	case "change_conversation":
		return hasAny(params, "name", "add")
	case "change_account":
		return hasAny(params, "name", "about")
	case "record":
		return hasAny(params, "recording") // stopping stays possible
	case "set_listen_link", "set_dial_in":
		return hasAny(params, "enabled")
	}
	return false
}

// hasAny reports whether one of the params is given and is neither null nor false. It
// ignores the case of names, as encoding/json does.
func hasAny(params json.RawMessage, names ...string) bool {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(params, &given) // the method rejects malformed params
	for name, value := range given {
		if string(value) != "null" && string(value) != "false" && slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) }) {
			return true
		}
	}
	return false
}

// checkTimeout returns an error if the caller is in a timeout.
func (c *request) checkTimeout() error {
	s := c.session
	if until := timeouts.Until(c.server.records, s.User.ID, s.network.String(), s.Since); until != 0 {
		return timeouts.Refusal(until)
	}
	return nil
}

// refuseCall returns an error if a block or the callee's status stops a call. Do not disturb leaves a missed call in
// their conversation.
func (c *request) refuseCall(in callParams) error {
	if err := c.caller().MayContact(in.To); err != nil || c.server.privacy.Status(in.To) != privacy.DoNotDisturb {
		return err
	}
	c.server.posts.RecordRefusedCall(c.caller(), conversation.Call{ID: identity.NewID(), From: c.session.User, To: in.To, Media: in.Media, State: "missed"})
	e := wire.Busy.Error("this user's status is do not disturb")
	e.Data.DoNotDisturb = true
	return e
}
