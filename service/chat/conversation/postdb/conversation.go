// Package postdb stores the messages (posts) of persistent rooms, direct conversations and groups. Each conversation
// numbers its posts from 1 without gaps.
//
// New posts go through [Store.Append], which batches them into transactions (commit.go). posts.go reads them, index.go
// is the full-text index, and sweep.go enforces retention.
package postdb

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"hubbub/internal/storage/person"
	"hubbub/service/chat/files/filedb"
)

// Errors returned in addition to storage.ErrUnavailable.
var (
	ErrNotFound  = errors.New("conversation or message not found")
	ErrForbidden = errors.New("not allowed to change this message or conversation")
	ErrFull      = errors.New("limit reached") // wrapped with the limit: MaxMembers or MaxEmoji
	ErrEmpty     = errors.New("text is empty and the message has no files")
	// ErrNoFile rejects a draft with a file that is incomplete, another user's, or already attached.
	ErrNoFile = errors.New("file not found or not attachable")
)

var (
	errGroupFull    = fmt.Errorf("member %w (%d per group)", ErrFull, MaxMembers)
	errTooManyEmoji = fmt.Errorf("reaction %w (%d distinct emoji per message)", ErrFull, MaxEmoji)
)

// Conversation limits.
const (
	MaxMembers = 50 // per group
	MaxEmoji   = 20 // distinct emoji per post
)

// ID identifies a conversation. On the wire it is a decimal string.
type ID int64

// String returns the form that ParseID accepts.
func (id ID) String() string { return strconv.FormatInt(int64(id), 10) }

// ParseID parses an ID and reports whether it is valid.
func ParseID(text string) (ID, bool) {
	n, err := strconv.ParseInt(text, 10, 64)
	id := ID(n)
	return id, err == nil && n > 0 && id.String() == text
}

// Kind is the type of a conversation.
type Kind string

// Conversation kinds.
const (
	Room   Kind = "room"   // everyone who may enter the room
	Direct Kind = "direct" // two users
	Group  Kind = "group"  // up to MaxMembers
)

// Notify is a member's notification level. The store does not interpret it.
type Notify string

// Notification levels.
const (
	NotifyAll      Notify = "all"
	NotifyMentions Notify = "mentions"
	NotifyNothing  Notify = "nothing"
)

// Conversation is a conversation as seen by one user, the viewer.
type Conversation struct {
	ID      ID
	Kind    Kind
	Name    string          // of a group
	Room    string          // the room's name, for Room
	People  []person.Person // members of Direct and Group, including the viewer
	Owner   string          // the ID of the member who may remove others from a Group
	Last    int             // seq of the newest post, or 0
	LastAt  time.Time
	Changes int // increases with each new or changed post

	Read         int // the viewer's read position
	Unread       int
	Mentions     int // unread posts that mention the viewer
	EditMentions int // those already read when an edit added the mention
	Notify       Notify
	Retention    int // in days; -1 is forever, 0 stores nothing

	// Latest summarizes the newest post that is not deleted; see [Store.AddLatest].
	Latest *Post

	blocker int64 // in a group, the viewer's key if they have blocked anybody
}

// Post is a message or a call record.
type Post struct {
	Conversation ID
	Seq          int // sequence number
	Change       int // the conversation's Changes when the post was last changed
	From         person.Person
	Time         time.Time
	Kind         string // KindText or KindCall
	Text         string
	Reply        int // seq of the post replied to, or 0
	Edited       time.Time
	Deleted      bool
	Purged       bool     // deleted by a purge, so clients show nothing in its place
	Mentions     []string // user IDs, user groups, Everyone or Here
	MentionNames []MentionName
	// Members are the users mentioned through a user group or Here. They are only indexed, so a loaded post has none.
	Members   []string
	Removed   *person.Person // the member whose removal from a group the post records
	Imported  bool           // from when the room was ephemeral
	Readers   *Readers       // the change that a system message records
	Automatic bool           // sent by a bot or integration
	Reactions []Reaction
	Room      string // the room that a whisper was sent from
	Call      *Call
	Files     []filedb.File
	Link      *Link     // preview of the first URL in the text
	NoLink    bool      // the preview was removed
	Pinned    time.Time // when it was pinned; zero: it is not
	Tag       any       // Draft.Tag; set only for Config callbacks
	// Spoken is the line of a recording's transcript that a search has found.
	Spoken *filedb.Line
}

// Readers is a change of who can read a conversation. It is stored as JSON; see module.ReadersChange.
type Readers struct {
	Change string `json:"change"`
	User   string `json:"user,omitempty"`
	Name   string `json:"name,omitempty"` // of User
	Group  string `json:"group,omitempty"`
	Enter  string `json:"enter,omitempty"`
	Keep   int    `json:"keep,omitempty"`

	KeptChat bool `json:"keptChat,omitempty"`
}

// subjectOf returns the ID of the user whom a system message names, or "". Erasing that user deletes the message.
func subjectOf(removed *person.Person, readers *Readers) string {
	switch {
	case removed != nil:
		return removed.ID
	case readers != nil:
		return readers.User
	}
	return ""
}

// searchText returns the indexed text: the body and file names.
func (p Post) searchText() string {
	if len(p.Files) == 0 {
		return p.Text
	}
	parts := []string{p.Text}
	for _, f := range p.Files {
		parts = append(parts, f.Name)
	}
	return strings.Join(parts, "\n")
}

// Post kinds.
const (
	KindText = "text"
	KindCall = "call"
)

// States of a call that was not answered, or was canceled before an answer.
const (
	CallMissed    = "missed"
	CallCancelled = "cancelled"
	CallEnded     = "ended"
)

// Everyone is the user ID that mentions the whole conversation.
const Everyone = "*"

// Here mentions those who are online. No user ID has this form.
const Here = "@here"

// MentionName is a mention as it is written in a post, without the @.
type MentionName struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Mentioned is whom a post mentions. The fields are as in [Post].
type Mentioned struct {
	Mentions, Members []string
	Names             []MentionName
}

// Reaction is an emoji on a post.
type Reaction struct {
	Emoji string   `json:"emoji"`
	Count int      `json:"count"`
	Users []string `json:"users"` // IDs of the first 100
}

// Call is the outcome of a one-to-one call.
type Call struct {
	Media    string // "audio" or "video"
	State    string // CallMissed, CallCancelled, "declined" or CallEnded
	Duration time.Duration

	Grown bool   // it went on as a group call
	Ring  bool   // an invitation to a room or a group call
	Room  string // of a ring, unless that is a group call

	// Of a group chat's call: when its room opened, in Unix milliseconds, and the IDs of those who took part.
	Start  int64
	People []string
}

// Draft is a post without a sequence number.
type Draft struct {
	Conversation ID
	From         person.Person
	Kind         string // KindText if empty
	Text         string
	Reply        int
	Mentions     []string
	MentionNames []MentionName
	Members      []string       // as in Post
	Follow       bool           // the sender is an account that may have no read position in the room yet
	Removed      *person.Person // as in Post
	Readers      *Readers       // as in Post
	Imported     bool           // as in Post
	Cooldown     Cooldown
	Automatic    bool // sent by a bot or integration
	Room         string
	Nonce        string // optional idempotency key, per sender
	Call         *Call
	Files        []string  // IDs of the sender's unattached files
	Recording    bool      // set when the server posts a room recording; no other draft may attach one
	Time         time.Time // now, if zero
	Tag          any       // passed to Config callbacks; not stored
}

// Query selects a page of posts, oldest first. At most one cursor is set; with none it selects the newest.
type Query struct {
	Conversation ID
	Before       *int // lower seq
	After        *int // higher seq
	Around       *int // half before, half after
	Changed      *int // higher Change, in that order
	Limit        int
	SkipPurged   bool // except the newest post, and not with Changed
}

// Search is a full-text query.
type Search struct {
	Who    string // user ID whose conversations are searched
	Rooms  []ID   // room conversations that the user may also read
	Text   string // all words must match; quotes make a phrase
	From   string // optional sender's user ID
	Only   ID     // optional; must be one of the conversations above
	Before string // cursor from an earlier search
	Limit  int
}

// Change is a partial conversation update. Nil and zero fields are left unchanged.
type Change struct {
	Name    *string         // of a group
	Add     []person.Person // to a group
	Remove  []string        // user IDs, from a group
	Notify  Notify
	Leave   bool
	StayOut bool // with Leave: nobody adds the user to the group again for a day
}

// RoomConversation is the conversation of a persistent room.
type RoomConversation struct {
	ID   ID
	Room string
	// Retention is the room's setting; see [SetRetention]. With 0, messages are not stored.
	Retention int
}
