// Package directory resolves user IDs. Accounts and token users who have connected before are in the database. A guest
// is stored only with their first message, so until then only their node knows them.
package directory

import (
	"context"
	"maps"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

const (
	// kindConnected is the RPC that describes those of some users who are connected to a node.
	kindConnected = "connected users"
	rpcTimeout    = time.Second
)

// Connection describes a connected user. It is sent between nodes as JSON.
type Connection struct {
	Name      string `json:"name"`
	Network   string `json:"network,omitempty"` // of a guest
	Moderator bool   `json:"moderator,omitempty"`
	// Issuer is the user who created a stream's key, if any.
	Issuer string `json:"issuer,omitempty"`
}

// Directory is safe for concurrent use.
type Directory struct {
	db       *storage.DB
	hub      *online.Hub
	departed departures
	sources  []func(user string) (Connection, bool)
}

// New returns a Directory. db may be nil. Call it before the node joins the cluster.
func New(db *storage.DB, hub *online.Hub) *Directory {
	d := &Directory{db: db, hub: hub}
	rpc.Handle(
		hub.Nodes,
		kindConnected,
		func(_ context.Context, _ node.Process, users []string) (map[string]Connection, error) {
			return d.local(users), nil
		},
	)
	rpc.Handle(hub.Nodes, kindAddresses, func(_ context.Context, _ node.Process, user string) ([]string, error) {
		return d.localAddresses(user), nil
	})
	return d
}

// Include adds a source of this node's users who have no session, such as streams and phone callers. It must not block.
// Call it before the node joins the cluster.
func (d *Directory) Include(source func(user string) (Connection, bool)) {
	d.sources = append(d.sources, source)
}

// Module returns the hook that remembers users who leave.
func (d *Directory) Module() module.Module {
	return module.Module{Hooks: module.Hooks{Closed: func(c *online.Client) {
		if who := c.Identify(); !who.Key {
			d.departed.add(who.User, who.Guest, c.Network)
		}
	}}}
}

func (d *Directory) local(users []string) map[string]Connection {
	found := make(map[string]Connection)
	for _, user := range users {
		for _, source := range d.sources {
			if known, is := source(user); is {
				found[user] = known
			}
		}
		if known, is := d.departed.find(user); is && !d.hub.Expects(user) {
			found[user] = known
		}
		for _, c := range d.hub.Known(user) {
			who, known := c.Identify(), found[user]
			known.Name, known.Moderator = who.User.Name, known.Moderator || who.Grants.Admin
			if who.Guest && c.Network.IsValid() {
				known.Network = c.Network.String()
			}
			found[user] = known
		}
	}
	return found
}

// Connected returns those of the users who are connected to any node, or may resume there, and guests who have left
// recently. Nodes of earlier releases do not respond.
func (d *Directory) Connected(ctx context.Context, users ...string) map[string]Connection {
	found := d.local(users)
	elsewhere := missing(users, found)
	if len(elsewhere) == 0 {
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	for _, remote := range rpc.CallAll[map[string]Connection](ctx, d.hub.Nodes, kindConnected, elsewhere) {
		maps.Copy(found, remote)
	}
	return found
}

// Names returns the users' names by ID, or a not-found error for one who is neither in the caller's room, stored nor
// connected. A deleted user does not count as stored.
func (d *Directory) Names(ctx context.Context, c caller.Caller, users ...string) (map[string]string, error) {
	names := make(map[string]string, len(users))
	for _, p := range c.Seat.Participants() { // some have no connection, such as streams
		if slices.Contains(users, p.User) {
			names[p.User] = p.Name
		}
	}
	if unknown := missing(users, names); len(unknown) > 0 && d.db != nil {
		if err := d.db.Read(ctx, func(q storage.Querier) error {
			stored, err := person.GetAll(ctx, q, unknown)
			for user, p := range stored {
				names[user] = p.Name
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	for user, connection := range d.Connected(ctx, missing(users, names)...) {
		names[user] = connection.Name
	}
	if unknown := missing(users, names); len(unknown) > 0 {
		return nil, wire.NotFound("user %q not found: they must have an account or have connected", unknown[0])
	}
	return names, nil
}

func missing[T any](users []string, found map[string]T) []string {
	return slices.DeleteFunc(slices.Clone(users), func(user string) bool {
		_, known := found[user]
		return known
	})
}
