package broadcast

import (
	"hubbub/internal/policy"
	"hubbub/room"
)

// ListenLink returns what a persistent room shows of its listen link, without listeners, and the secret of any room's
// link while that is suspended. It does not block.
func (s *Service) ListenLink(name string) (stored room.BroadcastStatus, suspended string) {
	suspended = (*s.suspended.Load())[name]
	r, persistent := s.cfg.Catalog.Find(name)
	keys, _ := s.keys.stored.Get(name)
	if link, found := room.LinkAmong(keys.All); found && persistent && keys.Room == r.Key {
		link.Suspended = link.Secret == suspended
		stored = room.Broadcast{Keys: []room.BroadcastKey{link}}.Status()
	}
	return stored, suspended
}

// checkLinks updates the rooms whose listen link has been suspended or works again. It polls, because a timeout ends
// without an event, and a room cannot check an issuer under its own lock.
func (s *Service) checkLinks() {
	links := s.cfg.Rooms.ListenLinks()
	for _, keys := range s.keys.stored.Rows() {
		if link, found := room.LinkAmong(keys.All); found {
			links[keys.Name] = link
		}
	}
	suspended := make(map[string]string)
	for name, link := range links {
		if isRefusal(s.cfg.Grants.Check(grantOf(link, name), policy.Broadcast)) {
			suspended[name] = link.Secret
		}
	}
	before := *s.suspended.Swap(&suspended)
	for name := range links {
		if suspended[name] != before[name] {
			s.cfg.Rooms.Configure(name)
		}
	}
}
