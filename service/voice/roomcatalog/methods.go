package roomcatalog

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	// maxRooms limits persistent rooms per server. Creating one requires free quota.
	maxRooms = 10_000
	// maxPeople limits role assignments in all persistent rooms, which every node holds in memory. They count against
	// the room creator's quota.
	maxPeople = 200_000
)

// Editor serves the requests that create, change and remove persistent rooms and their roles. Each waits for the
// database and for the other nodes. It is safe for concurrent use.
type Editor struct {
	*Decisions

	mirror *mirror.Mirror
	// unconfirmed holds a token for each promotion whose transaction may or may not have been committed.
	unconfirmed chan struct{}
}

// hasQuota reports whether one more item fits. A network and a user may each hold as much as remains free (see package
// quota).
func (r *Editor) hasQuota(quotaKey quota.Key, capacity int, amount func(*entry) int) bool {
	all, ofNetwork, ofUser := 0, 0, 0
	for _, e := range r.current.Load().byName {
		n := amount(e)
		all += n
		if quotaKey.Network.IsValid() && e.Network == quotaKey.Network.String() {
			ofNetwork += n
		}
		if quotaKey.User != "" && e.Maker == quotaKey.User {
			ofUser += n
		}
	}
	return max(ofNetwork, ofUser)+1 <= capacity-all
}

// require returns a room's entry, or a not-found error.
func (r *Editor) require(name string) (*entry, error) {
	if e := r.current.Load().byName[name]; e != nil {
		return e, nil
	}
	return nil, wire.NotFound("persistent room not found")
}

type changeRoomParams struct {
	Room string `json:"room"`
	settingsParams

	// The IDs of grants that outlast a narrower `enter`.
	KeepGrants []string `json:"keepGrants,omitempty"`
}

type changeRoomResult struct {
	Room roomObject `json:"room"`
	// What a narrower `enter` has revoked or, for a PIN, replaced. A sign-up link has only lost this room.
	Ended []grants.Object `json:"ended,omitempty"`
	// It has revoked all invitations that were not kept, also those that `ended` cannot list.
	EndedInvitations bool `json:"endedInvitations,omitempty"`
}

// publishes reports whether a change puts its author's words before others, or before more people.
func (in settingsParams) publishes(e *entry) bool {
	opens := in.Enter != nil && levelOfEnter(*in.Enter) < levelOfEnter(e.Enter)
	differs := func(wanted *string, now string) bool { return wanted != nil && *wanted != now }
	return opens || differs(in.Title, e.Title) || differs(in.Topic, e.Topic) || differs(in.Category, e.Category)
}

// changeRoom changes a persistent room's settings. It is for the room's hosts and server moderators. A narrower `enter`
// revokes the room's invitations and its listen link, and `invited` also takes the room out of sign-up links.
func (r *Editor) changeRoom(ctx context.Context, c caller.Caller, in changeRoomParams) (caller.Continuation, error) {
	name := in.Room
	e, err := r.require(name)
	if err != nil {
		return nil, err
	}
	if _, err := r.apply(in.settingsParams, name, e.Settings); err != nil {
		return nil, err
	}
	if in.publishes(e) {
		if err := c.May(policy.Write, caller.Target{}); err != nil {
			return nil, err
		}
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if err := r.resolveCategory(c, name, in.Category); err != nil {
		return nil, err
	}
	return func() (any, error) {
		var result changeRoomResult
		if in.Enter != nil && levelOfEnter(*in.Enter) > levelOfEnter(e.Enter) {
			ended, err := r.cfg.Grants.Narrow(ctx, name, *in.Enter == EnterMembers, in.KeepGrants)
			if err != nil {
				return nil, err
			}
			result.Ended, result.EndedInvitations = ended, true
		}
		if err := r.write(ctx, func(q storage.Querier) error {
			before, err := roomdb.Current(ctx, q, e.Key)
			if err != nil {
				return err
			}
			settings, err := r.apply(in.settingsParams, name, before)
			if err != nil {
				return err
			}
			record, err := changeEntry(caller.PersonOf(c.Identity), before, settings)
			if err != nil {
				return err
			}
			if err := roomdb.AppendLog(
				ctx,
				q,
				e.Key,
				record,
			); err != nil { // first: users are locked before conversations
				return err
			}
			return roomdb.Change(ctx, q, e.Key, settings)
		}); err != nil {
			return nil, err
		}
		if in.Keep != nil {
			r.cfg.Sweep()
		}
		updated, err := r.require(name)
		if err != nil {
			return nil, err
		}
		r.announceSettings(ctx, c.Identity, e, updated)
		result.Room = roomOnWire(updated, updated.role(c.User.ID))
		return result, nil
	}, nil
}

// write runs a transaction and applies it on all nodes. Queued decisions are older, so they are flushed first.
func (r *Editor) write(ctx context.Context, f func(storage.Querier) error) error {
	if err := r.decisions.Flush(ctx); err != nil {
		return err
	}
	err := r.cfg.Storage.Write(ctx, f)
	if errors.Is(err, roomdb.ErrNotFound) {
		r.mirror.Invalidate()
		return wire.NotFound("persistent room not found")
	}
	if err != nil {
		return err
	}
	return r.mirror.Publish(ctx)
}

type removeRoomParams struct {
	Room string `json:"room"`
}

// removeRoom deletes a persistent room and its messages. It is for the room's hosts and server moderators.
func (r *Editor) removeRoom(ctx context.Context, c caller.Caller, in removeRoomParams) (caller.Continuation, error) {
	name := in.Room
	e, err := r.require(name)
	if err != nil {
		return nil, err
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if e.Enter != EnterLink { // its call goes on as an ephemeral room, which anyone could join
			if _, _, err := r.cfg.Moderation.Moderate(
				ctx, name, "", room.ModerationRequest{Action: room.Lock},
			); err != nil && !errors.Is(err, live.ErrEmptyRoom) {
				return nil, err
			}
		}
		if err := r.write(
			ctx, func(q storage.Querier) error { return roomdb.Remove(ctx, q, e.Key, nowMillis()) },
		); err != nil {
			return nil, err
		}
		r.cfg.Modules().Removed(ctx, name)
		r.log.Info("persistent room removed", "room", name, "by", c.User.ID)
		return struct{}{}, r.removeRecords(ctx, e.Key)
	}, nil
}
