package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"hubbub/api/objects"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/integration/webhook/webhookdb"
)

// aboutAccount is the prefix of the subject of an account's events.
const aboutAccount = "account "

// AccountCreated queues account.created. It does not block.
func (h *Hooks) AccountCreated(a Account) { h.account(accountCreated, a) }

// AccountUpdated queues account.updated. It does not block.
func (h *Hooks) AccountUpdated(a Account) { h.account(accountUpdated, a) }

// WantsAccountUpdates reports whether AccountUpdated has an effect.
func (h *Hooks) WantsAccountUpdates() bool { return h.wants(string(accountUpdated)) }

func (h *Hooks) account(kind Event[accountData], a Account) {
	if h.wants(string(kind)) {
		h.enqueue(newNote(time.Now(), func(tx *eventTx) error {
			// With an author, the event is erased with the account.
			return emitMessage(tx, kind, aboutAccount+a.ID, "", webhookdb.Message{Author: a.ID}, accountData{a})
		}), a.ID)
	}
}

// AccountDeleted queues account.deleted. It does not block.
func (h *Hooks) AccountDeleted(user string) {
	if h.wants(string(accountDeleted)) {
		h.enqueue(newNote(time.Now(), func(tx *eventTx) error {
			return emit(tx, accountDeleted, aboutAccount+user, "", deletedAccountData{user})
		}))
	}
}

// WantsMessages reports whether a receiver gets the texts of messages.
func (h *Hooks) WantsMessages() bool {
	return h.wants(string(messageCreated)) || h.wants(string(messageEdited))
}

// WantsRevisions reports whether QueueEdit or QueueDeletion has an effect.
func (h *Hooks) WantsRevisions() bool {
	return h.wants(string(messageEdited)) || h.wants(string(messageDeleted))
}

// QueueEdit queues message.edited in the transaction that stores the edit. Call [Hooks.Wake] after it.
func (h *Hooks) QueueEdit(ctx context.Context, q storage.Querier, m StoredMessage) error {
	tx := eventTx{note: newNote(m.At, nil), ctx: ctx, q: q, hooks: h}
	source := webhookdb.Message{Conversation: m.Conversation, Seq: m.Message.Seq, Author: m.Message.User.ID}
	if err := emitMessage(
		&tx,
		messageEdited,
		aboutRoom+m.Room,
		"",
		source,
		messageData{Room: m.Room, Message: m.Message, Files: m.Files, Automatic: m.Automatic},
	); err != nil {
		return err
	}
	return webhookdb.Add(ctx, q, tx.events)
}

// QueueDeletion is QueueEdit for message.deleted. by is a user ID.
func (h *Hooks) QueueDeletion(ctx context.Context, q storage.Querier, m StoredMessage, by string) error {
	tx := eventTx{note: newNote(m.At, nil), ctx: ctx, q: q, hooks: h}
	data := deletedMessageData{
		Room:         m.Room,
		ID:           m.Message.ID,
		Conversation: m.Message.Conversation,
		Seq:          m.Message.Seq,
		By:           by,
	}
	if err := emit(&tx, messageDeleted, aboutRoom+m.Room, "", data); err != nil {
		return err
	}
	return webhookdb.Add(ctx, q, tx.events)
}

// wantsParticipantChanges reports whether a receiver gets mute or role changes.
func (h *Hooks) wantsParticipantChanges() bool {
	return h.wants(string(participantMuted)) || h.wants(string(participantUnmuted)) ||
		h.wants(string(participantRoleChanged))
}

// update emits how a participant's mute state and role differ from what was last reported.
func (tx *eventTx) update(name string, p room.Participant) error {
	stored, err := webhookdb.Reported(tx.ctx, tx.q, p.ID)
	if err != nil || stored == "" {
		return err
	}
	var before objects.Participant
	if err := json.Unmarshal([]byte(stored), &before); err != nil {
		return fmt.Errorf("read a participant: %w", err)
	}
	after := objects.ParticipantOf(p)
	if after.Role == before.Role && after.Muted == before.Muted {
		return nil
	}
	if after.Role != before.Role {
		if err := emit(
			tx, participantRoleChanged, aboutRoom+name, p.ID+string(after.Role), roleData{name, after, before.Role},
		); err != nil {
			return err
		}
	}
	if after.Muted != before.Muted {
		kind := participantUnmuted
		if after.Muted {
			kind = participantMuted
		}
		if err := emit(tx, kind, aboutRoom+name, p.ID, mutedData{name, after}); err != nil {
			return err
		}
	}
	body, err := json.Marshal(after)
	if err != nil {
		return fmt.Errorf("encode a participant: %w", err)
	}
	return webhookdb.SetReported(tx.ctx, tx.q, p.ID, string(body))
}
