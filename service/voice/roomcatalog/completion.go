package roomcatalog

import (
	"context"
	"errors"
	"time"

	"hubbub/api/module"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	confirmTimeout = time.Second
	// stepTimeout limits one attempt at a step of a room's creation, and stepPause is the wait before the next.
	stepTimeout = 30 * time.Second
	stepPause   = 500 * time.Millisecond
	// maxUnconfirmed limits the failed promotions that wait for the database. Only an outage's first ones can have been
	// committed.
	maxUnconfirmed = 16
)

// complete carries what an ephemeral room had into the stored one, and puts that into effect on all nodes. It reports
// whether nothing is missing. It outlasts the request and a database outage, because the room cannot be created again.
func (r *Editor) complete(from promotion, into module.StoredRoom) (isWhole bool) {
	c := from.By
	r.log.Info("persistent room created", "room", from.Room, "by", c.User.ID)
	var missing error
	run := func(step func(context.Context, module.StoredRoom) error) {
		if step != nil {
			err := r.untilAvailable(func(ctx context.Context) error { return step(ctx, into) })
			missing = errors.Join(missing, err)
		}
	}
	for _, carry := range from.carries {
		run(carry.Store)
	}
	run(func(ctx context.Context, into module.StoredRoom) error {
		return r.importServerMutes(ctx, from.Room, into.Key, c.Writer(), from.rules.Mutes)
	})
	missing = errors.Join(missing, r.untilAvailable(r.mirror.Publish))

	ctx, cancel := context.WithTimeout(r.ctx, stepTimeout)
	defer cancel()
	r.demoteKeptHosts(ctx, from, into.Key)
	if from.KeepChat && !r.isKnownEverywhere(ctx, into.Key) {
		missing = errors.Join(missing, errUnreachableNode)
	}
	for _, carry := range from.carries {
		run(carry.Finish)
	}
	if missing != nil {
		r.log.Warn("failed to store all that an ephemeral room had", "room", from.Room, "err", missing)
	}
	if e := r.current.Load().byKey[into.Key]; e != nil && from.isOccupied() {
		r.announce(ctx, e, module.ReadersChange{
			By: c.Identity, Kind: module.RoomPromoted, Enter: e.Enter, Keep: e.Keep, KeptChat: from.KeepChat,
		})
	}
	return missing == nil
}

// completeIfStored completes a promotion whose transaction was committed although the database's response was lost.
func (r *Editor) completeIfStored(from promotion) {
	select {
	case r.unconfirmed <- struct{}{}:
		defer func() { <-r.unconfirmed }()
	default:
		return
	}
	if r.untilAvailable(r.mirror.Refresh) != nil {
		return
	}
	e := r.current.Load().byName[from.Room]
	if e != nil && e.Maker == from.By.User.ID && e.CreatedAt.Equal(from.at) {
		r.complete(from, module.StoredRoom{Key: e.Key, Conversation: int64(e.Conversation)})
	}
}

// untilAvailable repeats a step while the database is unavailable, until the server stops.
func (r *Editor) untilAvailable(step func(context.Context) error) error {
	for {
		ctx, cancel := context.WithTimeout(r.ctx, stepTimeout)
		err := step(ctx)
		cancel()
		isOutage := errors.Is(err, storage.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded)
		if !isOutage || task.Sleep(r.ctx, stepPause) != nil {
			return err
		}
	}
}

// demoteKeptHosts applies the stored role of each host who was kept as a speaker.
func (r *Editor) demoteKeptHosts(ctx context.Context, p promotion, key int64) {
	for _, d := range p.kept {
		if d.wasHost && d.Role != roleHost {
			r.applyLive(ctx, p.Room, decisionOf(key, d.Person, d.RoleOverride, p.By.User.ID))
		}
	}
}

var errUnreachableNode = errors.New("a node is unreachable, and may have messages of its own")

// isKnownEverywhere reports whether all nodes confirm that they have loaded a new room.
func (r *Editor) isKnownEverywhere(ctx context.Context, key int64) bool {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	unconfirmed := len(r.cfg.Nodes.Others()) + len(r.cfg.Nodes.Absent())
	for _, page := range rpc.CallAll[catalogResponse](ctx, r.cfg.Nodes, kindCatalog, catalogRequest{After: key - 1}) {
		if len(page.Rooms) > 0 && page.Rooms[0].Key == key {
			unconfirmed--
		}
	}
	return unconfirmed <= 0
}
