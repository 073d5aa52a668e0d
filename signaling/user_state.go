package signaling

import (
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/service/admin/timeouts"
)

// userStateObject is a UserState of the protocol: the caller's own status and restrictions, shared by their devices.
type userStateObject struct {
	// `dnd` is do not disturb.
	Status string `json:"status" enum:"online,idle,dnd"`
	// The users that they have blocked.
	Blocked []identity.User `json:"blocked"`
	// When their timeout ends, in Unix milliseconds.
	TimeoutUntil int64 `json:"timeoutUntil,omitempty"`
	// They have a remote-control token.
	RemoteToken bool `json:"remoteToken,omitempty"`
}

// The user's status, blocks, timeout or remote-control token changed.
const noticeUserState wire.Notice[userStateObject] = "user_state"

// userStateOf returns nil without a database. It does not block.
func (s *Server) userStateOf(c *online.Client) *userStateObject {
	if s.cfg.Storage == nil {
		return nil
	}
	return &userStateObject{
		Status: s.privacy.Status(c.User), Blocked: s.privacy.Blocked(c.User), RemoteToken: s.remote.HasToken(c.User),
		TimeoutUntil: timeouts.Until(s.records, c.User, c.Network.String(), c.Identify().Since),
	}
}

func (s *Server) sendUserState(c *online.Client) { c.Send(noticeUserState.Frame(*s.userStateOf(c))) }

// notifyUserState notifies a user's clients on this node.
func (s *Server) notifyUserState(user string) {
	for _, c := range s.sessions.hub.Of(user) {
		s.sendUserState(c)
	}
}
