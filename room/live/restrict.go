package live

import (
	"hubbub/room"
	"hubbub/room/replica"
)

// restrictionOf returns the restriction that applies to a user in a room now.
func (rs *Rooms) restrictionOf(name string, who room.JoinRequest) room.Restriction {
	if rs.cfg.Restriction == nil {
		return room.Unrestricted
	}
	return rs.cfg.Restriction(name, who)
}

// ApplyRestrictions applies Config.Restriction to all local participants. It does not block on other nodes.
func (rs *Rooms) ApplyRestrictions() {
	for _, r := range rs.all() {
		r.do(r.applyRestrictions)
	}
}

// applyRestrictions submits the restrictions that differ from the replica's. The room must be locked.
func (r *liveRoom) applyRestrictions() {
	if r.ended || r.replica == nil {
		return
	}
	for id, m := range r.members {
		p, here := r.replica.Room().Participant(id)
		want := r.rooms.restrictionOf(r.name, m.who)
		if !here || p.Restriction == want {
			continue
		}
		if want != room.Unrestricted {
			m.stopForwarding() // without waiting for the owner
		}
		r.post(
			&request{
				command: replica.Command{
					Kind:        replica.Restrict,
					Participant: id,
					Session:     m.seat.session,
					Restriction: want,
				},
			},
		)
	}
}

// ApplyBlocks applies Config.Blocks to the local participants of the given users.
func (rs *Rooms) ApplyBlocks(users []string) {
	for _, r := range rs.all() {
		r.do(func() {
			for _, user := range users {
				if m := r.memberOf(user); m != nil {
					r.applyBlocks(m)
				}
			}
		})
	}
}

// applyBlocks stops forwarding to a member the audio of the users they have blocked. The room must be locked.
func (r *liveRoom) applyBlocks(m *member) {
	if r.rooms.cfg.Blocks == nil {
		return
	}
	m.blocked = r.rooms.cfg.Blocks(m.who.User)
	r.ignoreBlocked(m)
}

func (r *liveRoom) ignoreBlocked(m *member) {
	if m.peer == nil {
		return
	}
	var ids []string
	for _, user := range m.blocked {
		if p, here := r.replica.Room().ByUser(user); here {
			ids = append(ids, p.ID)
		}
	}
	m.peer.IgnoreAudio(ids)
}

// ignoreNewcomer applies the members' blocks to a user who has just joined. The room must be locked.
func (r *liveRoom) ignoreNewcomer(user string) {
	for _, m := range r.members {
		if m.hasBlocked(user) {
			r.ignoreBlocked(m)
		}
	}
}
