package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/api/objects"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/integration/webhook/webhookdb"
)

// Prefixes of event subjects.
const (
	aboutRoom = "room "
	aboutCall = "call "
)

// OnEvents queues the committed events and messages of a room that this node owns. It does not block.
func (h *Hooks) OnEvents(name string, at time.Time, events []room.Event, messages []room.Message, automatic bool) {
	events = slices.DeleteFunc(slices.Clone(events), func(e room.Event) bool {
		return e.Kind != room.Joined && e.Kind != room.Left && (e.Kind != room.Updated || !h.reportsChanges)
	})
	if len(events)+len(messages) == 0 || room.IsCall(name) {
		return
	}
	authors := make([]string, len(messages))
	for i, m := range messages {
		authors[i] = m.User
	}
	h.enqueue(newRoomNote(name, at, func(tx *eventTx) error {
		for _, e := range events {
			apply := tx.enter
			if e.Kind == room.Updated {
				apply = tx.update
			}
			if e.Kind == room.Left {
				apply = func(name string, p room.Participant) error {
					return tx.leave(name, objects.ParticipantOf(p),
						e.Reason)
				}
			}
			if err := apply(name, e.Participant); err != nil {
				return err
			}
		}
		for _, m := range messages {
			// After a partition, the owner also reports the messages of the other side.
			tx.ids[eventKey(string(messageCreated), m.ID)] = idPrefix + strings.ToUpper(m.ID)
			data := messageData{Room: name, Message: objects.MessageOf(m), Automatic: automatic}
			if err := emitMessage(
				tx, messageCreated, aboutRoom+name, m.ID, webhookdb.Message{Author: m.User}, data,
			); err != nil {
				return err
			}
		}
		return nil
	}), authors...)
}

// OnOwnership takes over a room's roster. The previous owner node may have failed before reporting everything, so it
// queues the difference from the reported state. It does not block.
func (h *Hooks) OnOwnership(name string, at time.Time, inside []room.Participant) {
	if room.IsCall(name) {
		return
	}
	h.enqueue(newRoomNote(name, at, func(tx *eventTx) error {
		known, err := webhookdb.Participants(tx.ctx, tx.q, name, "")
		if err != nil {
			return err
		}
		here := make(map[string]bool, len(inside))
		for _, p := range inside {
			here[p.ID] = true
		}
		for _, p := range known {
			if !here[p.Participant] {
				if err := tx.leaveStored(p); err != nil {
					return err
				}
			}
		}
		tx.quiet = !h.isShared() // the previous owner reported them in its own database
		defer func() { tx.quiet = false }()
		for _, p := range inside {
			err := tx.enter(name, p)
			if err == nil && h.reportsChanges {
				err = tx.update(name, p)
			}
			if err != nil {
				return err
			}
		}
		return webhookdb.SetOwner(tx.ctx, tx.q, name, h.self)
	}))
}

// enter emits a join unless it was already reported.
func (tx *eventTx) enter(name string, p room.Participant) error {
	o := objects.ParticipantOf(p)
	body, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("encode a participant: %w", err)
	}
	entered, first, err := webhookdb.Enter(tx.ctx, tx.q,
		webhookdb.Person{Participant: p.ID, Room: name, Owner: tx.hooks.self, Body: string(body)})
	if err != nil || !entered {
		return err
	}
	if first {
		if err := emit(tx, roomBegan, aboutRoom+name, p.ID, roomData{name}); err != nil {
			return err
		}
	}
	return emit(tx, participantJoined, aboutRoom+name, p.ID, joinedData{Room: name, Participant: o})
}

// leave emits a departure if the join was reported.
func (tx *eventTx) leave(name string, p objects.Participant, reason room.LeaveReason) error {
	left, last, err := webhookdb.Leave(tx.ctx, tx.q, p.ID)
	if err != nil || !left {
		return err
	}
	if err := emit(
		tx, participantLeft, aboutRoom+name, p.ID, leftData{Room: name, Participant: p, Reason: reason},
	); err != nil {
		return err
	}
	if !last {
		return nil
	}
	return emit(tx, roomEnded, aboutRoom+name, p.ID, roomData{name})
}

// leaveStored is leave for a participant known only from the database.
func (tx *eventTx) leaveStored(p webhookdb.Person) error {
	var o objects.Participant
	if err := json.Unmarshal([]byte(p.Body), &o); err != nil {
		return fmt.Errorf("read a participant: %w", err)
	}
	return tx.leave(p.Room, o, room.TimedOut)
}

// vacate queues the departure of all participants that one owner node has reported in a room.
func (tx *eventTx) vacate(r webhookdb.Owned) error {
	participants, err := webhookdb.Participants(tx.ctx, tx.q, r.Room, r.Owner)
	for _, p := range participants {
		err = errors.Join(err, tx.leaveStored(p))
	}
	return err
}

// orphanedRooms returns notes that vacate the rooms of dead nodes, unless another node took over in time.
func (h *Hooks) orphanedRooms() (some []*note, err error) {
	var rooms []webhookdb.Owned
	err = h.store.Read(h.ctx, func(q storage.Querier) (err error) {
		rooms, err = webhookdb.Occupied(h.ctx, q)
		return err
	})
	now, missed := time.Now(), make(map[webhookdb.Owned]time.Time)
	for _, r := range rooms {
		since, before := h.missed[r]
		switch {
		case r.Owner == h.self || h.isAlive(r.Owner):
		case h.isAlone() || before && now.Sub(since) > h.Grace+takeoverTime:
			some = append(some, newRoomNote(r.Room, now, func(tx *eventTx) error { return tx.vacate(r) }))
		case before:
			missed[r] = since
		default:
			missed[r] = now
		}
	}
	h.missed = missed
	return some, err
}

// takeoverTime is a generous upper bound on room failover.
const takeoverTime = 15 * time.Second

// isAlive reports whether a [node.Process], in string form, is still running.
func (h *Hooks) isAlive(process string) bool {
	_, alive := h.findNode(process)
	return alive
}

func (h *Hooks) findNode(process string) (member node.Member, alive bool) {
	if i := strings.LastIndex(process, "/"); i >= 0 {
		return h.Nodes.Find(node.Process{Name: process[:i], Boot: process[i+1:]})
	}
	return member, false
}

// StoredMessage is a message being persisted.
type StoredMessage struct {
	Room         string
	Conversation int64
	At           time.Time
	Message      objects.Message
	Files        []filedb.File
	Automatic    bool
}

// QueueMessages queues message events in the transaction that stores the messages. Call [Hooks.Sync] before the
// transaction and [Hooks.Wake] after it.
func (h *Hooks) QueueMessages(ctx context.Context, q storage.Querier, messages []StoredMessage) error {
	if len(messages) == 0 || !h.wants(string(messageCreated)) && !h.wants(string(recordingReady)) {
		return nil
	}
	tx := eventTx{ctx: ctx, q: q, hooks: h}
	for _, m := range messages {
		tx.note = newNote(m.At, nil)
		source := webhookdb.Message{Conversation: m.Conversation, Seq: m.Message.Seq, Author: m.Message.User.ID}
		if err := emitMessage(
			&tx,
			messageCreated,
			aboutRoom+m.Room,
			"",
			source,
			messageData{Room: m.Room, Message: m.Message, Files: m.Files, Automatic: m.Automatic},
		); err != nil {
			return err
		}
		for _, f := range m.Files {
			if f.Recording == nil {
				continue
			}
			if err := emitMessage(
				&tx,
				recordingReady,
				aboutRoom+m.Room,
				f.ID,
				source,
				recordingData{Room: m.Room, Message: m.Message.ID, File: f},
			); err != nil {
				return err
			}
		}
	}
	return webhookdb.Add(ctx, q, tx.events)
}
