package voicewhisper

import (
	"maps"
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/room"
)

const (
	// inviteInterval is how often missing recipients are invited again, in case they have connected to another node or
	// failed to join.
	inviteInterval = 3 * time.Second
	// forgetAfter is how long a node remembers a whisper without local members.
	forgetAfter = 5 * inviteInterval
)

// watch repeats invitations and forgets whispers that no local session has joined.
func (a *Service) watch() {
	a.mu.Lock()
	all := slices.Collect(maps.Values(a.byID))
	a.mu.Unlock()
	for _, s := range all {
		a.reinvite(s)
		a.mu.Lock()
		if len(s.members) == 0 && time.Since(s.invitedAt) > forgetAfter {
			a.forget(s)
		}
		a.mu.Unlock()
	}
}

// reinvite invites a whisper's missing recipients, if the session that started it is local.
func (a *Service) reinvite(s *whisper) {
	a.mu.Lock()
	opener := s.members[s.opener]
	ready := opener != nil && opener.ready
	a.mu.Unlock()
	if ready {
		a.inviteMissing(s, participants([]*member{opener}))
	}
}

// inviteMissing invites the recipients who are not present. The session that started the whisper is local.
func (a *Service) inviteMissing(s *whisper, present []room.Participant) {
	missing := slices.DeleteFunc(slices.Clone(s.to), func(user string) bool { return hasUser(present, user) })
	if len(missing) > 0 {
		a.events.Publish(missing, whisperEvent{Aside: s.id, Invited: missing, From: s.from, To: s.to, Opener: s.opener, Within: s.within, Commit: s.commit})
	}
}

// deliverInvitation sends an invitation to one eligible local client of each invited user.
func (a *Service) deliverInvitation(n whisperEvent) {
	heardIn := scope{within: n.Within, commit: n.Commit}
	for _, user := range n.Invited {
		clients := a.Hub.Of(user)
		if len(clients) == 0 {
			continue
		}
		i := slices.IndexFunc(clients, func(c *online.Client) bool {
			own, err := c.Seat.Participant()
			return err == nil && a.mayJoin(own, c.Seat, heardIn) == nil
		})
		a.mu.Lock()
		s := a.byID[n.Aside]
		if s == nil {
			s = newWhisper(n.Aside, n.From, n.To, n.Opener, heardIn)
			a.byID[n.Aside] = s
		}
		s.invitedAt = time.Now()
		if i < 0 {
			a.await(s, user)
		} else if c := clients[i]; s.members[c.Session] == nil && !s.declined[user] && a.heardBy(c.Seat) < maxHeard {
			c.Send(noticeAside.Frame(Event{s.object()}))
		}
		a.mu.Unlock()
	}
}

// await records that a recipient cannot currently hear a whisper. a.mu is held.
func (a *Service) await(s *whisper, user string) {
	if a.byID[s.id] == s && !s.declined[user] && !slices.Contains(a.awaited[user], s) {
		a.awaited[user] = append(a.awaited[user], s)
	}
}

// retry asks the sender's node to repeat its invitations now. Only that node knows whether another of the recipient's
// devices has joined.
type retry struct {
	Aside string `json:"aside"`
}

// retry is called when a user may have become able to hear whispers. It does not block.
func (a *Service) retry(user string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.awaited[user] {
		a.retries.Publish([]string{s.from.ID}, retry{s.id})
	}
	delete(a.awaited, user)
}

func (a *Service) onRetry(r retry) {
	if s := a.find(r.Aside); s != nil {
		a.reinvite(s)
	}
}
