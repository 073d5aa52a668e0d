package conversation

import (
	"fmt"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
)

// postObject is a Post of the protocol: a message or call record in a conversation.
type postObject struct {
	Conversation string `json:"conversation"`
	// The sequence number in the conversation, from 1 without gaps. 0 while pending.
	Seq int `json:"seq"`
	// The conversation's `changes` when the message last changed.
	Change int           `json:"change"`
	From   identity.User `json:"from"`
	// Unix time in milliseconds.
	Time int64  `json:"time"`
	Kind string `json:"kind" enum:"text,call"`
	Text string `json:"text"`
	// The `seq` of the message being replied to.
	Reply int `json:"reply,omitempty"`
	// When it was last edited, as Unix time in milliseconds.
	Edited  int64 `json:"edited,omitempty"`
	Deleted bool  `json:"deleted,omitempty"`
	// With `deleted`: it was purged. Show nothing in its place.
	Purged bool `json:"purged,omitempty"`
	// When it was pinned, as Unix time in milliseconds.
	Pinned int64 `json:"pinned,omitempty"`
	// User IDs. `*` means everyone, and `@here` those who were online. `group:` and an ID names a group; its members
	// also find their own ID here, and server moderators and bots find all members. A reply mentions the author of the
	// message that it replies to.
	Mentions []string `json:"mentions,omitempty"`
	// The mentions as they are written in `text`, if it was sent with `parseMentions`.
	MentionNames []mentionName `json:"mentionNames,omitempty"`
	// Whether it mentions the reader: by ID, through a group that they are in, or with `*`. Never set if they have
	// blocked its author.
	Mentioned bool `json:"mentioned,omitempty"`
	// Set in a system message: `from` has removed this user from the group. `text` says so in English.
	Removed *identity.User `json:"removed,omitempty"`
	// Set in a system message: `from` has changed who can read the conversation. `text` says so in English.
	Readers *readersObject `json:"readers,omitempty"`
	// Whether a bot or integration sent it.
	Automatic bool             `json:"automatic,omitempty"`
	Reactions []reactionObject `json:"reactions,omitempty"`
	// For a whisper, the room it was sent from.
	Room string      `json:"room,omitempty"`
	Call *callObject `json:"call,omitempty"`
	// A preview of the first URL in the text. It arrives shortly after the message.
	Link *linkObject `json:"link,omitempty"`
	// Set if the message is not stored yet because the database is unavailable. It arrives again later with a `seq` and
	// this ID.
	Pending string `json:"pending,omitempty"`

	Files []filedb.File `json:"files,omitempty"`
	// In a search result, the matching line of the recording's transcript.
	Spoken *filedb.Line `json:"spoken,omitempty"`
}

// reactionObject is a Reaction of the protocol: an emoji reaction to a message.
type reactionObject struct {
	Emoji string `json:"emoji"`
	Count int    `json:"count"`
	// The IDs of the first 100 users who reacted.
	Users []string `json:"users"`
}

// linkObject is a WebPage of the protocol: a link preview.
type linkObject struct {
	URL   string `json:"url"`
	Title string `json:"title"`
	// The site's name.
	Site string `json:"site"`
	Text string `json:"text,omitempty"`
	// The path of a square thumbnail on this server.
	Picture string `json:"picture,omitempty"`
}

// callObject is a CallRecord of the protocol: a call in a conversation. It has finished, unless it is a group chat's.
type callObject struct {
	Media string `json:"media" enum:"audio,video"`
	State string `json:"state" enum:"missed,declined,cancelled,ended"`
	// The call's duration in milliseconds.
	Duration int64 `json:"duration,omitempty"`
	// It went on as a group call, which `duration` does not include.
	Grown bool `json:"grown,omitempty"`
	// It was a ring, and `ended` means that it was accepted.
	Ring bool `json:"ring,omitempty"`
	// The room that a ring has invited to. Absent for a group call.
	Room string `json:"room,omitempty"`
	// In a group chat, the IDs of those who have taken part so far. `state` is `ended`, and `group_calls` says whether
	// it still runs.
	People []string `json:"people,omitempty"`
}

// conversationObject is a Conversation of the protocol: the message history of a persistent room, two users or a group.
type conversationObject struct {
	ID   string `json:"id"`
	Kind string `json:"kind" enum:"room,direct,group"`
	Name string `json:"name"`
	Room string `json:"room,omitempty"`
	// The members, including the caller. Empty for a room.
	People []identity.User `json:"people"`
	// For a group, the ID of the member who may remove others: its creator, or their successor.
	Owner string `json:"owner,omitempty"`
	// The `seq` of the newest message, or 0 if there is none.
	Last int `json:"last"`
	// When it was sent, as Unix time in milliseconds. In a group, the messages of blocked users do not count.
	LastAt int64 `json:"lastAt"`
	// Increases by one with each new or changed message.
	Changes int `json:"changes"`
	// The read position: a `seq`, shared by all devices.
	Read     int    `json:"read"`
	Unread   int    `json:"unread"`
	Mentions int    `json:"mentions"`
	Notify   string `json:"notify" enum:"all,mentions,nothing"`
	// A summary of the newest message that is not deleted or, in a group, from a blocked user.
	Latest *latestObject `json:"latest,omitempty"`
}

// latestObject is a LatestPost of the protocol: a summary of a conversation's newest message.
type latestObject struct {
	Seq  int           `json:"seq"`
	From identity.User `json:"from"`
	Kind string        `json:"kind" enum:"text,call"`
	// The first 200 characters.
	Text  string        `json:"text"`
	Files []filedb.File `json:"files,omitempty"`
	Call  *callObject   `json:"call,omitempty"`
	// As in the message.
	MentionNames []mentionName `json:"mentionNames,omitempty"`
	// As in the message.
	Readers *readersObject `json:"readers,omitempty"`
}

type conversationsResult struct {
	// Up to 500 rooms and 500 others, most recently active first.
	Conversations []conversationObject `json:"conversations"`
}

// seqParams identify a message.
type seqParams struct {
	Conversation string `json:"conversation"`
	// The message's sequence number.
	Seq int `json:"seq"`
}

const (
	// A message is new or has changed. A changed message has a higher `change`.
	noticePost wire.Notice[postResult] = "post"
	// A conversation is new to the user or has changed.
	noticeConversation wire.Notice[conversationResult] = "conversation"
	// The user is no longer in a conversation.
	noticeGone wire.Notice[goneEvent] = "conversation"
	// A room conversation that the client has not opened has new messages.
	noticeActivity wire.Notice[roundEvent] = "conversation"
	// Another device of the user has read a conversation, or marked it as unread.
	noticeRead wire.Notice[readEvent] = "read"
	// A user is typing.
	noticeTyping wire.Notice[typingEvent] = "typing"
	// A user's messages and reactions were erased, as with their account. If you have any, or a conversation with that
	// user, synchronize as after a disconnect.
	noticeErased wire.Notice[erasedEvent] = "user_erased"
	// A purge has changed more messages than were sent as `post`. Reload the conversation and its messages.
	noticePurged wire.Notice[purgedEvent] = "posts_purged"
)

type purgedEvent struct {
	Conversation string `json:"conversation"`
}

type erasedEvent struct {
	// The user ID.
	User string `json:"user"`
}

type goneEvent struct {
	Conversation goneObject `json:"conversation"`
}

// goneObject is a LeftConversation of the protocol: a conversation that the user is no longer in.
type goneObject struct {
	ID   string `json:"id"`
	Left bool   `json:"left"`
}

type readEvent struct {
	Conversation string `json:"conversation"`
	// The new read position.
	Seq int `json:"seq"`
	// The remaining unread count.
	Unread   int `json:"unread"`
	Mentions int `json:"mentions"`
	// Set after `mark_unread`: the read position has moved back.
	MarkedUnread bool `json:"markedUnread,omitempty"`
}

type typingEvent struct {
	Conversation string        `json:"conversation"`
	User         identity.User `json:"user"`
}

type conversationResult struct {
	Conversation conversationObject `json:"conversation"`
}

// postResult is a ChangedPost of the protocol: the current state of a message.
type postResult struct {
	Post postObject `json:"post"`
}

// postsResult is a SearchResult of the protocol: a page of messages.
type postsResult struct {
	// Newest first for a search, otherwise oldest first.
	Posts []postObject `json:"posts"`
	// For a search, the cursor to pass as `before` for older results.
	Next string `json:"next,omitempty"`
}

func userOnWire(p person.Person) identity.User { return identity.User{ID: p.ID, Name: p.Name} }

// sharedPost converts a message regardless of who reads it. Clients get it through a [reader].
func sharedPost(p postdb.Post) postObject {
	o := postObject{
		Conversation: p.Conversation.String(),
		Seq:          p.Seq,
		Change:       p.Change,
		From:         userOnWire(p.From),
		Time:         caller.Millis(p.Time),
		Kind:         p.Kind,
		Text:         p.Text,
		Reply:        p.Reply,
		Edited:       caller.Millis(p.Edited),
		Deleted:      p.Deleted,
		Purged:       p.Purged,
		Mentions:     p.Mentions,
		MentionNames: namesOnWire(p.MentionNames),
		Automatic:    p.Automatic,
		Spoken:       p.Spoken,
		Room:         p.Room,
		Files:        p.Files,
		Pinned:       caller.Millis(p.Pinned),
	}
	for _, r := range p.Reactions {
		o.Reactions = append(o.Reactions, reactionObject(r))
	}
	o.Call, o.Readers = callOnWire(p.Call), readersOnWire(p.Readers)
	if p.Removed != nil {
		o.Removed = new(userOnWire(*p.Removed))
	}
	if p.Link != nil {
		o.Link = &linkObject{URL: p.Link.URL, Title: p.Link.Title, Site: p.Link.Site, Text: p.Link.Text}
		if p.Link.Key != "" {
			o.Link.Picture = fmt.Sprintf("%s%s/%d/%s", LinkPath, p.Conversation, p.Seq, p.Link.Key)
		}
	}
	return o
}

// callOnWire returns nil for a nil call.
func callOnWire(c *postdb.Call) *callObject {
	if c == nil {
		return nil
	}
	return &callObject{
		Media: c.Media, State: c.State, Duration: c.Duration.Milliseconds(),
		Grown: c.Grown, Ring: c.Ring, Room: c.Room, People: c.People,
	}
}

func conversationOnWire(c postdb.Conversation) conversationObject {
	o := conversationObject{
		ID:       c.ID.String(),
		Kind:     string(c.Kind),
		Name:     c.Name,
		Room:     c.Room,
		People:   make([]identity.User, 0, len(c.People)),
		Owner:    c.Owner,
		Last:     c.Last,
		LastAt:   caller.Millis(c.LastAt),
		Changes:  c.Changes,
		Read:     c.Read,
		Unread:   c.Unread,
		Mentions: c.Mentions,
		Notify:   string(c.Notify),
	}
	for _, p := range c.People {
		o.People = append(o.People, userOnWire(p))
	}
	if p := c.Latest; p != nil {
		o.Latest = &latestObject{
			Seq:   p.Seq,
			From:  userOnWire(p.From),
			Kind:  p.Kind,
			Text:  p.Text,
			Files: p.Files,
			Call:  callOnWire(p.Call),

			MentionNames: namesOnWire(p.MentionNames),
			Readers:      readersOnWire(p.Readers),
		}
	}
	return o
}

// chatOnWire converts a message for clients without conversation support.
func chatOnWire(o postObject, participant string) objects.Message {
	return objects.Message{
		ID:           chatID(o),
		Seq:          o.Seq,
		Participant:  participant,
		User:         o.From,
		Text:         withFiles(o.Text, o.Files),
		Time:         o.Time,
		Conversation: o.Conversation,
	}
}
