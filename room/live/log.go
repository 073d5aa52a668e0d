package live

import (
	"log/slog"

	"hubbub/room/replication"
)

// logRole logs what follows from a failure, and the rest at debug level.
func (r *liveRoom) logRole(c replication.RoleChanged) {
	level, message := slog.LevelDebug, "room role changed"
	switch {
	case c.Cause == replication.OwnerLost:
		level, message = slog.LevelInfo, "taking over room"
	case c.Cause == replication.ReplicasLost:
		level, message = slog.LevelWarn, "room reopened without its state"
	case c.To == replication.Detached:
		level, message = slog.LevelWarn, "room detached from its owner node"
	case c.Cause == replication.Displaced && c.From != replication.HandingOver:
		level, message = slog.LevelWarn, "room lost to another node"
	case c.Cause == replication.Bridged:
		level, message = slog.LevelInfo, "handing over room"
	}
	if log, ctx := r.rooms.log, r.rooms.ctx; log.Enabled(ctx, level) {
		log.Log(ctx, level, message, "room", r.name, "was", c.From.String(), "is", c.To.String(),
			"cause", c.Cause, "peer", c.Peer.Name)
	}
}

func (r *liveRoom) logMerge(m replication.Merged) {
	cause := "the replicas had diverged"
	if m.Peer.Name == "" {
		cause = "the room had ended on another node"
	}
	r.rooms.log.Info("merged room", "room", r.name, "cause", cause, "peer", m.Peer.Name,
		"participants", r.replica.Room().Len())
}
