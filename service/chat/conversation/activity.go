package conversation

import (
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
)

const (
	// activityInterval is how often clients are notified of new messages in rooms they have not opened.
	activityInterval = 5 * time.Second
	// maxActiveSenders limits the senders that a room's activity names. With more, any of them may be blocked.
	maxActiveSenders = 100
)

type roundEvent struct {
	Conversation roundObject `json:"conversation"`
}

// roundObject is a NewsOfRoom of the protocol: a partial update of a room conversation that the client has not opened.
// Other fields are unchanged.
type roundObject struct {
	ID string `json:"id"`
	// The `seq` of the newest message.
	Last int `json:"last"`
	// When it was sent, as Unix time in milliseconds.
	LastAt int64 `json:"lastAt"`
	// Set if messages were deleted, or new ones may be from blocked users, and so not unread. Request the counts again.
	Recount bool `json:"recount,omitempty"`
}

// activity is a room's new and deleted messages since the last flush.
type activity struct {
	room    string
	newest  roundObject
	senders []string
}

// recordActivity notes a room's new or deleted message. The first one after a flush is announced immediately to the
// accounts that it has not reached.
func (s *core) recordActivity(e event, reached map[*online.Client]struct{}) {
	a, busy := s.activity[e.Conversation]
	if e.Followers && !busy {
		return // all have the message itself
	}
	if a.room = e.Room; e.Last > a.newest.Last {
		a.newest.ID, a.newest.Last, a.newest.LastAt = e.Conversation.String(), e.Last, e.LastAt
	}
	a.newest.Recount = a.newest.Recount || e.Recount
	if len(a.senders) < maxActiveSenders && !slices.Contains(a.senders, e.Author) {
		a.senders = append(a.senders, e.Author)
	}
	s.activity[e.Conversation] = a
	if busy {
		return
	}
	s.announce(e.Conversation, a, slices.DeleteFunc(s.audience.listers(), func(d *device) bool {
		_, has := reached[d.Client]
		return has || !d.followsAll.Load() || d.Session == e.Except
	}))
}

// activityLoop periodically notifies clients of new messages in rooms they have not opened.
func (s *core) activityLoop() {
	task.Every(s.ctx, activityInterval, func() { s.Hub.Enqueue(s.flushActivity) })
}

// flushActivity notifies devices that show a conversation list of the rooms with new messages since the last flush.
func (s *core) flushActivity() {
	if len(s.activity) == 0 {
		return
	}
	listers := s.audience.listers()
	for id, a := range s.activity {
		s.announce(id, a, listers)
	}
	clear(s.activity)
}

func (s *core) announce(id postdb.ID, a activity, to []*device) {
	plain := noticeActivity.Frame(roundEvent{a.newest})
	a.newest.Recount = true
	recount := noticeActivity.Frame(roundEvent{a.newest})
	for _, d := range to {
		if !d.follows(id) || !s.canRead(d.Client, a.room) {
			continue
		}
		if blocks := s.Hub.FilterFor(d.User); !blocks.IsEmpty() &&
			(len(a.senders) == maxActiveSenders || slices.ContainsFunc(a.senders, blocks.Drops)) {
			d.Send(online.NoSender, recount)
		} else {
			d.Send(online.NoSender, plain)
		}
	}
}

// follows reports whether the client's list has a room's conversation, provided that the user may read it.
func (d *device) follows(id postdb.ID) bool {
	if d.followsAll.Load() {
		return true
	}
	_, known := d.cachedScope(id)
	return known
}
