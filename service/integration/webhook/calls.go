package webhook

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/integration/webhook/webhookdb"
	"hubbub/service/voice/call"
)

// Called queues the event for a call's new state. It does not block.
func (h *Hooks) Called(c call.Call) {
	h.queueCall(c, c.State == call.Ringing && c.Backend && !c.Pending())
}

// WentOffline queues call.offline for a call that is already ringing. It does not block.
func (h *Hooks) WentOffline(c call.Call) { h.queueCall(c, true) }

// queueCall queues a call's events. repeated means that some node has reported this state before.
func (h *Hooks) queueCall(c call.Call, repeated bool) {
	if !h.wants(string(callChanged)) && !h.wants(string(callOffline)) {
		return
	}
	data := callData{
		ID:      c.ID,
		From:    identity.User{ID: c.From, Name: c.FromName},
		To:      identity.User{ID: c.To, Name: c.ToName},
		Media:   c.Media,
		State:   c.State,
		Backend: c.Backend,
		Pending: c.Pending(),
		EndedBy: c.EndedBy,
	}
	if c.State == call.Ended {
		data.Duration = c.Duration(time.Now()).Milliseconds()
	}
	h.enqueue(newNote(time.Now(), func(tx *eventTx) error {
		var err error
		if !repeated || h.isShared() { // a shared database drops the repetition, and keeps the order
			err = tx.changeCall(data)
		}
		if err != nil || c.State != call.Ringing || !c.Offline {
			return err
		}
		ring := offlineData{User: c.RingsFor(), ExpiresAt: c.Expires.UnixMilli(), Call: data}
		return emit(tx, callOffline, aboutCall+c.ID, c.ID+" "+ring.User, ring)
	}))
}

// RingsOffline reports whether a receiver rings users who have no connection. A pattern such as "*" does not count,
// since it would change what `call` responds. It does not block.
func (h *Hooks) RingsOffline() bool {
	return slices.ContainsFunc(h.receivers, func(r *receiver) bool {
		return slices.Contains(r.Events, string(callOffline)) && !h.isGone(r.Receiver)
	})
}

func stageOf(s call.State) webhookdb.Stage {
	switch s {
	case call.Ringing:
		return webhookdb.Ringing
	case call.Accepted:
		return webhookdb.Accepted
	default:
		return webhookdb.Finished
	}
}

// changeCall queues a call's state unless it is stale. Any node can change a call, so a state may be
// committed before its predecessor; the predecessor is then queued here, first.
func (tx *eventTx) changeCall(data callData) error {
	body, err := json.Marshal(data)
	if err != nil {
		return fmt.Errorf("encode a call: %w", err)
	}
	h, stage := tx.hooks, stageOf(data.State)
	before, err := webhookdb.AdvanceCall(tx.ctx, tx.q,
		webhookdb.Call{ID: data.ID, Stage: stage, Owner: h.self, Body: string(body)}, time.Now())
	if err != nil || before >= stage {
		return err
	}
	var states []call.State
	if h.isShared() || h.Nodes.IsStandalone() { // otherwise another node may have sent the predecessors
		if before < webhookdb.Ringing && stage > webhookdb.Ringing {
			states = append(states, call.Ringing)
		}
		if before < webhookdb.Accepted && data.State == call.Ended {
			states = append(states, call.Accepted)
		}
	}
	for _, state := range append(states, data.State) {
		step := data
		if step.State = state; !state.Finished() {
			step.EndedBy, step.Duration = "", 0
		}
		about := data.ID + " " + string(state)
		tx.ids[eventKey(string(callChanged), about)] = derivedID(about)
		if err := emit(tx, callChanged, aboutCall+data.ID, about, step); err != nil {
			return err
		}
	}
	return nil
}

// derivedID returns an event id that is the same on all nodes, even without a shared database.
func derivedID(of string) string {
	sum := sha256.Sum256([]byte(of))
	return idPrefix + base32.StdEncoding.EncodeToString(sum[:])[:26]
}

// abandonedCall returns the final state of a call that ended without a report.
func abandonedCall(open webhookdb.Call) (data callData, err error) {
	if err := json.Unmarshal([]byte(open.Body), &data); err != nil {
		return data, fmt.Errorf("decode a call: %w", err)
	}
	data.State = call.Cancelled
	if open.Stage == webhookdb.Accepted {
		data.State = call.Ended
	}
	return data, nil
}

// endedCalls returns notes for the calls that receivers believe open but that are over: their node
// died, or both people disconnected and the call expired in its store. A live node checks its own
// calls, since it may be the only one that has them.
func (h *Hooks) endedCalls() (notes []*note, err error) {
	var calls []webhookdb.Call
	err = h.store.Read(h.ctx, func(q storage.Querier) (err error) {
		calls, err = webhookdb.OpenCalls(h.ctx, q)
		return err
	})
	if err != nil {
		return nil, err
	}
	missing := make(map[string]bool)
	for _, open := range calls {
		if open.Owner != h.self && h.isAlive(open.Owner) {
			continue
		}
		data, err := abandonedCall(open)
		if err != nil {
			return notes, err
		}
		found, err := h.calls.Get(h.ctx, data.ID)
		switch refused, _ := errors.AsType[*wire.Error](err); {
		case err == nil && found.Call.State.Finished():
			data.State = found.Call.State
		case refused == nil || refused.Code != http.StatusNotFound:
			continue // it goes on, or its store is unavailable
		case !h.missingCalls[data.ID] && (open.Owner == h.self || !h.Nodes.IsStandalone()):
			missing[data.ID] = true // nodes put back a call that Redis has lost, so look again
			continue
		}
		notes = append(notes, newNote(time.Now(), func(tx *eventTx) error { return tx.changeCall(data) }))
	}
	h.missingCalls = missing
	return notes, nil
}
