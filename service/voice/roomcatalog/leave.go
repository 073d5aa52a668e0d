package roomcatalog

import (
	"cmp"
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/voice/roomcatalog/roomdb"
)

type leaveRoomParams struct {
	Room string `json:"room"`
}

// leaveRoom gives up the caller's role in a persistent room. That ends their access to a private room, also through
// groups. A demotion stays in force, and the last host cannot leave.
func (r *Editor) leaveRoom(ctx context.Context, c caller.Caller, in leaveRoomParams) (caller.Continuation, error) {
	e, user := r.current.Load().byName[in.Room], c.User.ID
	if e == nil || !e.admits(c.Viewer()) {
		return nil, wire.NotFound("no persistent room of this name admits you")
	}
	if !e.isInvited(user) {
		return func() (any, error) { return struct{}{}, nil }, nil
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		self, own := caller.PersonOf(c.Identity), e.people[user]
		left := roomdb.RoleOverride{At: r.revocationTime(e.Key, user), VisitOnly: true}
		if own.Role == roleListener || own.Rank != 0 {
			left.Role, left.Rank, left.Network = own.Role, own.Rank, own.Network
		}
		err := r.write(ctx, func(q storage.Querier) error {
			if err := roomdb.Decide(ctx, q, e.Key, self, left, self); err != nil {
				return err
			}
			if has, err := roomdb.HasHost(ctx, q, e.Key); err != nil || !has && own.Role == roleHost {
				return cmp.Or[error](err, errLastHost)
			}
			if err := r.settleDependents(ctx, q, e, user); err != nil {
				return err
			}
			return roomdb.AppendLog(ctx, q, e.Key, roomdb.AuditRecord{By: self, Action: "leave", At: left.At})
		})
		if err != nil {
			return nil, err
		}
		if own.Role == roleHost {
			r.applyLive(ctx, e.Name, decisionOf(e.Key, self, left, user))
		}
		r.announceMember(ctx, e, c.Identity, user)
		return struct{}{}, nil
	}, nil
}
