package access

import (
	"hubbub/api/caller"
	"hubbub/internal/policy"
)

// Permitted returns the actions without a room that Check allows a user.
func (c *Checker) Permitted(who caller.Viewer) policy.Permitted {
	return policy.Permit(c.ask(who, policy.Attend, caller.Target{}).actor, policy.Scope{Level: c.levelsIn("")})
}

// PermittedIn returns the actions in a room that Check allows a user. seat may be nil. known is false while the seat's
// room cannot name its participant, as during a failover.
func (c *Checker) PermittedIn(who caller.Viewer, seat caller.Seat, name string) (_ policy.Permitted, known bool) {
	q := c.ask(who, policy.Attend, caller.Target{})
	c.place(&q, who, seat, name)
	scope := policy.Scope{Room: true, ExcludesModerators: q.standing.ExcludesModerators, Level: c.levelsIn(name)}
	return policy.Permit(q.actor, scope), q.unseated == nil
}

func (c *Checker) levelsIn(name string) func(policy.Setting) policy.Level {
	return func(setting policy.Setting) policy.Level { return c.facts.Level(setting, name) }
}
