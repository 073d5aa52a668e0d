package conversation

import (
	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/chat/conversation/postdb"
)

// cooldown returns the slow mode that applies to a message.
func (p *pendingPost) cooldown() (cooldown postdb.Cooldown) {
	if p.scope.kind != postdb.Room {
		return cooldown
	}
	interval := p.service.SlowMode(p.scope.room)
	if interval == 0 || p.from.May(policy.SkipSlowMode, caller.Target{Room: p.scope.room}) == nil {
		return cooldown
	}
	if p.from.Guest && p.from.Network.IsValid() {
		cooldown.Network = p.from.Network.String()
	}
	cooldown.Interval = interval
	return cooldown
}

func slowModeError(early postdb.CooldownError) error {
	refusal := wire.RateLimited(early.Wait)
	refusal.Data.Cooldown = true
	refusal.Message = "slow mode is on: you can send one message every " + early.Interval.String()
	return refusal
}

// checkCooldown applies slow mode during a database outage, as far as this node knows the sender. o.mu must be held.
func (o *outageBuffer) checkCooldown(d postdb.Draft) error {
	return d.CheckCooldown(func(key int64) int64 {
		last, known := o.lastPosted.Get(key)
		if !known {
			return 0
		}
		return last.UnixMilli()
	})
}

// startCooldown records a message for checkCooldown.
func (o *outageBuffer) startCooldown(d postdb.Draft) {
	for _, key := range d.CooldownKeys() {
		o.lastPosted.Add(key, d.Time)
	}
}
