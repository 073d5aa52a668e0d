package call

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/task"
	"hubbub/room"
)

// Module returns the call methods, and ends calls with their users' sessions.
func (cs *Calls) Module() module.Module {
	return module.Module{
		Topic: "Whispers and calls",
		Methods: []caller.Method{
			caller.ServeInline[Result]("call", policy.Call, cs.callUser, wire.NeedsConnection),
			caller.ServeInline[Result]("answer", policy.Attend, cs.answerCall, wire.NeedsConnection),
			caller.ServeInline[Result]("hangup", policy.Attend, cs.hangUp, wire.NeedsConnection),
			caller.Serve[Result]("create_call", policy.ManageCalls, cs.createCall),
			caller.Serve[Result]("end_call", policy.ManageCalls, cs.endCall),
		},
		Notifications: []wire.NotificationSpec{noticeCall.Spec()},
		Hooks: module.Hooks{
			Joined: func(_ context.Context, _ *online.Client, name string, _ bool) {
				if room.IsCall(name) && cs.HasFinished(name) {
					cs.Clear(name) // the call ended during the join
				}
			},
			Displaced:     cs.hangUpDisplaced,
			GrantsChanged: func(*online.Client) { task.Wake(cs.stale) },
			Ended: func(c *online.Client) {
				cs.Disconnected(c.User)
				cs.hangUpAbandoned(c)
			},
		},
		Close: cs.reportInterrupted,
	}
}

// reportInterrupted reports the accepted calls that end with this node. Their parties learn it from the disconnect.
func (cs *Calls) reportInterrupted() {
	for _, c := range cs.table.accepted() {
		if cs.table.isLocal(c.ID) {
			c.State = Ended
			cs.finished(c)
		}
	}
}
