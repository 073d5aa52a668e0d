package roomcatalog

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"hubbub/api/caller"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/groups"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// groupRole is a group's role in a room. Entries share members, so never modify it.
type groupRole struct {
	role    string
	members []string // sorted
	issuer  string   // who gave a host role, if that is known
}

func (g groupRole) equal(other groupRole) bool {
	return g.role == other.role && g.issuer == other.issuer && slices.Equal(g.members, other.members)
}

// recordOwner returns the owner of a room's records. It contains a space, so it is no user ID.
func recordOwner(key int64) string { return "room " + strconv.FormatInt(key, 10) }

// roleByGroups returns the highest role that a user's groups give, or "".
func (e *entry) roleByGroups(user string) (role string) {
	ranks := [...]string{roleListener, roleSpeaker, roleHost}
	for _, g := range e.groups {
		if _, is := slices.BinarySearch(g.members, user); is &&
			slices.Index(ranks[:], g.role) > slices.Index(ranks[:], role) {
			role = g.role
		}
	}
	return role
}

// attachGroups brings the group roles of the catalog being built up to date.
func (r *Catalog) attachGroups(n *catalogBuilder) {
	members, byRoom := make(map[string][]string), make(map[string][]groupRole)
	for _, grant := range r.cfg.Records.All(groups.KindRoomRole) {
		if _, known := members[grant.Subject]; !known {
			members[grant.Subject] = r.cfg.Groups.Members(grant.Subject)
		}
		byRoom[grant.Owner] = append(byRoom[grant.Owner],
			groupRole{grant.Value, members[grant.Subject], r.groupIssuer(grant)})
	}
	for key, e := range n.byKey {
		roles := byRoom[recordOwner(key)]
		for i, g := range roles {
			roles[i].members = e.holdersOf(g)
		}
		if !slices.EqualFunc(e.groups, roles, groupRole.equal) {
			n.modify(key).groups = roles
		}
	}
}

// holdersOf returns the members of a group who get its role. Nobody makes themselves a host, as that would outlast the
// rights that they did it with, unless they have traded a host role of their own for it. A group does not bring back
// those who have left a private room.
func (e *entry) holdersOf(g groupRole) []string {
	without := func(user string) {
		if i, is := slices.BinarySearch(g.members, user); is {
			g.members = slices.Concat(g.members[:i], g.members[i+1:])
		}
	}
	if !e.people[g.issuer].HasSteppedDown() {
		without(g.issuer)
	}
	for user, d := range e.people {
		if d.HasLeft() && e.Enter == EnterInvited {
			without(user)
		}
	}
	return g.members
}

// groupsChanged applies changed groups to the catalog and to this node's participants.
func (r *loader) groupsChanged(changed []records.Record) {
	isChange := func(c records.Record) bool { return groups.IsChange(c) || c.Kind == kindGroupIssuer }
	if !slices.ContainsFunc(changed, isChange) {
		return
	}
	r.mu.Lock()
	next := newCatalogBuilder(r.current.Load())
	r.attachGroups(next)
	r.current.Store(&next.catalog)
	r.mu.Unlock()
	r.cfg.Changed()
	for key := range next.copied {
		r.cfg.Reconcile(next.byKey[key].Name)
	}
}

// roomGroupObject is a RoomGroup of the protocol: a group's role in a persistent room.
type roomGroupObject struct {
	// The group's ID.
	ID   string `json:"id"`
	Name string `json:"name"`
	Role string `json:"role" enum:"host,speaker,listener"`
}

func (r *Catalog) groupsOf(e *entry) (all []roomGroupObject) {
	for _, grant := range r.cfg.Records.Of(groups.KindRoomRole, recordOwner(e.Key)) {
		if name, exists := r.cfg.Groups.Name(grant.Subject); exists {
			all = append(all, roomGroupObject{grant.Subject, name, grant.Value})
		}
	}
	return all
}

type roomGroupParams struct {
	Room string `json:"room"`
	// The group's ID.
	Group string `json:"group"`
	// Null revokes the role.
	Role *string `json:"role,omitempty" enum:"host,speaker,listener"`
}

// Escalation implements [caller.Escalating].
func (in roomGroupParams) Escalation(caller.Caller) policy.Action {
	if in.Role != nil {
		return policy.AssignRoles
	}
	return ""
}

// setRoomGroup gives a group's members access to a persistent room, with a role. A user's own role or ban takes
// precedence. It is for the room's hosts and server moderators.
func (r *Editor) setRoomGroup(ctx context.Context, c caller.Caller, in roomGroupParams) (caller.Continuation, error) {
	e, err := r.require(in.Room)
	if err != nil {
		return nil, err
	}
	name, exists := r.cfg.Groups.Name(in.Group)
	if !exists {
		return nil, wire.NotFound("group not found")
	}
	grant := records.Record{Kind: groups.KindRoomRole, Owner: recordOwner(e.Key), Subject: in.Group}
	if in.Role != nil {
		grant.Value = *in.Role
		if err := c.May(policy.Write, caller.Target{}); err != nil {
			return nil, err
		}
	}
	changes := append(r.groupIssuerChanges(grant, c.User.ID, c.RankIn(in.Room)), grant)
	return func() (any, error) {
		_, had := r.cfg.Records.Get(grant.Kind, grant.Owner, grant.Subject)
		if err := r.cfg.Records.WriteShared(ctx, c.Writer(), changes...); err != nil {
			return nil, err
		}
		r.announceGroup(ctx, e, c.Identity, name, had, in.Role != nil)
		detail := cmp.Or(grant.Value, "none") + ": " + name
		r.enqueue(
			auditEntry{
				room: e.Key,
				record: roomdb.AuditRecord{
					By:     caller.PersonOf(c.Identity),
					Action: "group_role",
					Detail: detail,
					At:     nowMillis(),
				},
			},
		)
		return struct{}{}, nil
	}, nil
}
