package roomcatalog

import (
	"context"
	"errors"
	"time"

	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	// kindUnsavedDecision carries a decisionCopy.
	kindUnsavedDecision = "room decision unsaved"
	// copyDelay is how long a decision waits for the database before the other nodes get a copy.
	copyDelay = time.Second
)

// decisionCopy is an auditEntry that the database does not have. Every node applies and saves it, so that it holds when
// the room is empty and when its node stops. The later decision wins, so copies may arrive late or twice.
type decisionCopy struct {
	Room     int64                `json:"room"`
	Record   roomdb.AuditRecord   `json:"record"`
	Override *roomdb.RoleOverride `json:"override,omitempty"`
	Locked   *bool                `json:"locked,omitempty"`
	Inviting *bool                `json:"inviting,omitempty"`
	// Late means that it is not to be saved, because its users may have been erased since.
	Late bool `json:"late,omitempty"`
}

// ForRetry implements [rpc.Perishable].
func (c decisionCopy) ForRetry() any {
	c.Late = true
	return c
}

// copyUnlessSaved sends a decision to the other nodes if the database is slow or unavailable. It does not block.
func (r *Decisions) copyUnlessSaved(a auditEntry, saved *behind.Receipt) {
	if a.override == nil && a.locked == nil && a.inviting == nil || r.cfg.Nodes.IsStandalone() {
		return
	}
	r.cfg.Tasks.Go(func() {
		waiting, cancel := context.WithTimeout(r.ctx, copyDelay)
		defer cancel()
		if err := saved.Wait(waiting); !errors.Is(err, storage.ErrUnavailable) && waiting.Err() == nil {
			return
		}
		sending, cancel := context.WithTimeout(context.WithoutCancel(r.ctx), rpcTimeout)
		defer cancel()
		r.cfg.Nodes.Broadcast(sending, kindUnsavedDecision, a.record.By.ID,
			decisionCopy{Room: a.room, Record: a.record, Override: a.override, Locked: a.locked, Inviting: a.inviting})
	})
}

func (r *Decisions) handleDecisionCopy(_ context.Context, _ node.Process, c decisionCopy) (struct{}, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := auditEntry{
		room: c.Room, record: c.Record, override: c.Override, locked: c.Locked, inviting: c.Inviting, isCopy: true,
	}
	if r.applyNow(a); !c.Late {
		r.decisions.Add(a)
	}
	return struct{}{}, nil
}
