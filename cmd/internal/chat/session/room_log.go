package session

import (
	"context"
	"maps"
	"math"
	"slices"

	"hubbub/signaling/client"
)

// maxRoomPosts limits the messages that a roomLog remembers. It is several times what a server retains.
const maxRoomPosts = 5000

// roomLog remembers the messages of the joined ephemeral room. Only the ID identifies one: each side of a network
// partition numbers its own, and a merge renumbers them.
type roomLog struct {
	joinedAt int64 // Unix ms on the server's clock
	merges   int   // see [client.Room.Merges]
	last     int   // the highest Seq
	// stale is set when messages may be missing, and renumbered when one is known to have moved or gone.
	stale, renumbered bool

	posts map[string]*loggedPost // by ID
	order []string               // IDs, oldest first
	ids   map[int]string         // by Seq
}

type loggedPost struct {
	Post

	delivered bool
}

func newRoomLog(joined client.JoinResult) *roomLog {
	return &roomLog{
		joinedAt: joined.Participant.JoinedAt, merges: joined.Room.Merges,
		posts: make(map[string]*loggedPost), ids: make(map[int]string),
	}
}

// setMerges notes the room's current count of merges.
func (l *roomLog) setMerges(merges int) {
	l.stale, l.merges = l.stale || merges != l.merges, merges
}

// put remembers a message under its present Seq.
func (l *roomLog) put(p Post) *loggedPost {
	known := l.posts[p.ID]
	if other, taken := l.ids[p.Seq]; taken && other != p.ID || known != nil && known.Seq != p.Seq {
		l.stale, l.renumbered = true, true
	}
	if known == nil {
		known = &loggedPost{}
		l.posts[p.ID], l.order = known, append(l.order, p.ID)
	}
	l.unnumber(known.Post)
	known.Post, l.ids[p.Seq] = p, p.ID
	if len(l.order) > maxRoomPosts {
		l.unnumber(l.posts[l.order[0]].Post)
		delete(l.posts, l.order[0])
		l.order = l.order[1:]
	}
	return known
}

func (l *roomLog) unnumber(p Post) {
	if l.ids[p.Seq] == p.ID {
		delete(l.ids, p.Seq)
	}
}

// deliver remembers a message that has just been sent, and reports whether it is new.
func (l *roomLog) deliver(p Post) bool {
	l.stale = l.stale || l.last > 0 && p.Seq > l.last+1
	l.last = max(l.last, p.Seq)
	known := l.put(p)
	fresh := !known.delivered
	known.delivered = true
	return fresh
}

// replace takes the newest part of the history, and returns the messages in it that were missed. shown is ids from
// before the history was requested.
func (l *roomLog) replace(history []Post, shown map[int]string) (missed []Post) {
	first, present := 0, make(map[string]bool, len(history))
	if len(history) > 0 {
		first = history[0].Seq
	}
	for _, p := range history {
		present[p.ID] = true
	}
	var gone []Post
	for seq, id := range shown {
		if known := l.posts[id]; known != nil && seq >= first && !present[id] {
			l.unnumber(known.Post)
			l.renumbered, gone = true, append(gone, known.Post)
		}
	}
	stale := l.stale
	for _, p := range history {
		known := l.put(p)
		if known.delivered || p.Time < l.joinedAt {
			continue
		}
		known.delivered = true
		// A message that was resent across a partition has an ID from each side, and a merge retains one.
		if i := slices.IndexFunc(
			gone,
			func(g Post) bool { return g.From.ID == p.From.ID && g.Text == p.Text },
		); i >= 0 {
			gone = slices.Delete(gone, i, i+1)
		} else {
			missed = append(missed, p)
		}
	}
	l.stale, l.last = stale, 0
	for seq := range l.ids {
		l.last = max(l.last, seq)
	}
	return missed
}

// syncRoom fetches the history of the joined ephemeral room if its log is stale, and emits what was missed.
func (s *Session) syncRoom(ctx context.Context, conn *client.Client) error {
	s.mu.Lock()
	log, channel := s.roomLog, roomID(s.joinedRoom)
	if log == nil || !log.stale || s.channels[channel] == nil {
		s.mu.Unlock()
		return nil
	}
	log.stale = false
	shown := maps.Clone(log.ids)
	s.mu.Unlock()
	history, err := s.newestMessages(ctx, conn, log.joinedAt, shown)
	s.mu.Lock()
	var events []Event
	switch p := s.channels[channel]; {
	case err != nil:
		log.stale = true
	case log == s.roomLog && p != nil:
		missed := log.replace(history, shown)
		if log.renumbered {
			log.renumbered, events = false, append(events, Renumbered{channel})
		}
		for _, post := range missed {
			if e := s.announce(channel, post); e != nil {
				events = append(events, e)
			}
		}
		p.Last, p.Read = log.last, min(p.Read, log.last)
	}
	s.mu.Unlock()
	for _, e := range events {
		s.emit(ctx, e)
	}
	return err
}

// newestMessages pages back to a message that precedes both the join and those shown.
func (s *Session) newestMessages(
	ctx context.Context, conn *client.Client, joinedAt int64, shown map[int]string,
) (posts []Post, _ error) {
	first := math.MaxInt
	for seq := range shown {
		first = min(first, seq)
	}
	before := 0
	for range maxCatchUpPages {
		page, err := s.messages(ctx, conn, client.HistoryParams{Before: before, Limit: pageSize})
		if err != nil {
			return nil, err
		}
		posts = append(page, posts...)
		if len(page) < pageSize || page[0].Time < joinedAt && page[0].Seq <= first {
			break
		}
		before = page[0].Seq
	}
	return posts, nil
}
