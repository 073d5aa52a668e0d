package roomcatalog

import (
	"maps"
	"slices"

	"hubbub/room"
)

// hostIndex has the names of the rooms in which each user has the host role, directly or through a group.
type hostIndex struct {
	of    *catalog
	rooms map[string][]string
}

// Hosted returns the sorted names of the persistent rooms in a user's room list that they host or moderate. It does not
// block.
func (r *Catalog) Hosted(who Viewer) []string {
	c := r.current.Load()
	var names []string
	if who.Grants.Admin || who.Grants.Role == room.Host {
		names = slices.Collect(maps.Keys(c.byName))
	} else {
		names = slices.Clone(r.hostsOf(c)[who.User.ID])
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		e := c.byName[name]
		return !e.isModeratedBy(who.Identity) || !isListedFor(name, e, who)
	})
	slices.Sort(names)
	return slices.Compact(names)
}

// hostsOf returns a catalog's index, which is built on first use.
func (r *Catalog) hostsOf(c *catalog) map[string][]string {
	if index := r.hosts.Load(); index != nil && index.of == c {
		return index.rooms
	}
	rooms := make(map[string][]string)
	for name, e := range c.byName {
		for user, d := range e.people {
			if d.Role == roleHost {
				rooms[user] = append(rooms[user], name)
			}
		}
		for _, g := range e.groups {
			if g.role != roleHost {
				continue
			}
			for _, user := range g.members {
				rooms[user] = append(rooms[user], name)
			}
		}
	}
	r.hosts.Store(&hostIndex{c, rooms})
	return rooms
}
