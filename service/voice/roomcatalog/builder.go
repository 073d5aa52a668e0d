package roomcatalog

import (
	"maps"
	"slices"

	"hubbub/service/voice/roomcatalog/roomdb"
)

// catalogBuilder builds the next catalog by copy-on-write.
type catalogBuilder struct {
	catalog
	copied map[int64]bool // entries already copied, which may be modified
}

func newCatalogBuilder(of *catalog) *catalogBuilder {
	next := &catalogBuilder{catalog: *of, copied: make(map[int64]bool)}
	next.byName, next.byKey = maps.Clone(of.byName), maps.Clone(of.byKey)
	return next
}

// modify returns a room's entry for writing, or nil.
func (n *catalogBuilder) modify(key int64) *entry {
	e := n.byKey[key]
	if e == nil || n.copied[key] {
		return e
	}
	e = &entry{Room: e.Room, cfg: n.cfg, people: maps.Clone(e.people), groups: e.groups, suspended: e.suspended}
	n.put(e)
	return e
}

func (n *catalogBuilder) put(e *entry) {
	n.byKey[e.Key], n.byName[e.Name], n.copied[e.Key] = e, e, true
}

func (n *catalogBuilder) setRoom(stored roomdb.Room) {
	if other := n.byName[stored.Name]; other != nil && other.Key != stored.Key {
		delete(n.byKey, other.Key) // removed and recreated
	}
	if stored.Removed {
		delete(n.byKey, stored.Key)
		delete(n.byName, stored.Name)
		return
	}
	e := n.modify(stored.Key)
	if e == nil {
		e = &entry{cfg: n.cfg, people: make(map[string]roomdb.Decision)}
	}
	e.Room = stored
	n.put(e)
}

// reuse shares the unchanged entries of the previous catalog.
func (n *catalogBuilder) reuse(before *catalog) {
	for name, e := range n.byName {
		if old := before.byName[name]; old != nil && old.Room == e.Room && maps.Equal(old.people, e.people) &&
			slices.EqualFunc(old.groups, e.groups, groupRole.equal) {
			n.put(old)
		}
	}
}

// decide applies a decision unless a newer one exists.
func (n *catalogBuilder) decide(d roomdb.Decision) {
	before := n.byKey[d.Room]
	if before == nil || before.people[d.User].At.After(d.At) || before.people[d.User] == d {
		return
	}
	n.modify(d.Room).people[d.User] = d
}
