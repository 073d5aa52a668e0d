package conversation

import (
	"context"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/webhook"
)

// Rooms is the catalog of persistent rooms, which decides who may use their conversations. Its methods must not block.
type Rooms interface {
	// ConversationOf returns a room's conversation, or false unless the room is persistent.
	ConversationOf(room string) (postdb.RoomConversation, bool)
	// ReadableConversations returns the conversations of all persistent rooms that Admit allows.
	ReadableConversations(who identity.Identity, network netip.Prefix) []postdb.RoomConversation
	// AudienceOf returns the accounts that Admit allows.
	AudienceOf(room string) postdb.Audience
	// Admit returns a protocol error unless the user may read a room's messages.
	Admit(room string, who identity.Identity, network netip.Prefix) error
	// Names lists the persistent rooms.
	Names() []string
}

// Groups resolves mentions of user groups.
type Groups interface {
	// ExpandMentions adds the members of the mentioned groups, and drops the groups that the user may not mention. It
	// must not block.
	ExpandMentions(by identity.Identity, mentions []string) []string
	// Names returns the names of the groups that a user may see, by their mention. It must not block.
	Names(by identity.Identity) map[string]string
	// MayMention reports whether a mention is that of a group which the user may mention. It must not block.
	MayMention(by identity.Identity, mention string) bool
	// Members returns the sorted IDs of a group's members. It must not block.
	Members(id string) []string
}

// Notifier sends push notifications to offline users. Its methods must not block.
type Notifier interface {
	// Posted is called with each new message and its sender's network.
	Posted(post postdb.Post, from netip.Prefix)
	// Mentioned is called with the users that an edit mentions for the first time.
	Mentioned(post postdb.Post, users []string)
	// Changed is called for each edited or deleted message.
	Changed(id postdb.ID, seq int)
	// Read is called with a user's read position and device, which may be empty.
	Read(user, device string, id postdb.ID, seq int)
}

// Whispers delivers direct messages to clients without conversation support.
type Whispers interface {
	// Send starts delivering a whisper, after the sender's earlier ones. Unless stored is set, it first blocks to store
	// the whisper in the inbox. Errors are protocol errors. The caller releases the result.
	Send(ctx context.Context, m whisper.Whisper, stored bool, quotaKey quota.Key) (whisper.Outgoing, error)
}

// Inbox holds direct messages until a device acknowledges them. It is in the same database as the messages.
type Inbox interface {
	// AddInTx adds whispers in the transaction that stores their messages. An error aborts the transaction.
	AddInTx(ctx context.Context, q storage.Querier, whispers []whisper.Whisper) error
	// Forget deletes the whispers to and from a user. It blocks on the database.
	Forget(ctx context.Context, user string) error
}

// WebhookQueue queues the webhook events of room messages. The Queue methods run in the transaction that stores the
// change, which may be retried, and their errors abort it. The other methods must not block.
type WebhookQueue interface {
	// QueueMessages queues the events of new messages, in order.
	QueueMessages(ctx context.Context, q storage.Querier, messages []webhook.StoredMessage) error
	// WantsRevisions reports whether QueueEdit or QueueDeletion has an effect.
	WantsRevisions() bool
	// QueueEdit queues the event of an edited message.
	QueueEdit(ctx context.Context, q storage.Querier, m webhook.StoredMessage) error
	// QueueDeletion queues the event of a deleted message. by is a user ID.
	QueueDeletion(ctx context.Context, q storage.Querier, m webhook.StoredMessage, by string) error
	// Wake is called after a transaction that may have queued events has committed.
	Wake()
}

// WebhookOrder keeps the webhook events of a room's messages and of its participants in causal order.
type WebhookOrder interface {
	// OrdersMessages reports whether a receiver depends on that order. It must not block.
	OrdersMessages() bool
	// Sync is called before a message is stored. It blocks until the room's earlier events are committed, and gives up
	// after a few seconds or when ctx ends.
	Sync(ctx context.Context, room string)
}
