// Package caller is the interface between the dispatcher and services. [Serve] declares a JSON-RPC method, and a
// [Caller] identifies the client that invoked it.
package caller

import (
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/storage/person"
)

// Caller is a snapshot of the requesting session, taken when the request was read.
type Caller struct {
	identity.Identity

	Received time.Time // when the request was read

	Session  string    // session ID
	Lineage  string    // the same for a session and all that resume it
	Origin   string    // web origin, such as https://example.org; empty for non-browser clients
	QuotaKey quota.Key // the key that the client's quotas are charged to
	Seat     Seat      // the session's room membership

	// Address is the client's source address, and Network its network. Unlike QuotaKey, they are also set without rate
	// limits. Network is the zero Prefix for an API key, and behind a proxy that is missing from --trusted-proxies.
	Address netip.Addr
	Network netip.Prefix
	// OverHTTP means that the request has no connection, and its session is in no room.
	OverHTTP bool

	// Guard answers [Caller.May].
	Guard Guard
}

// Viewer is a user and their source network, which together decide what they may see. They need no session.
type Viewer struct {
	identity.Identity

	Network netip.Prefix
}

// Viewer returns the caller's user and network.
func (c Caller) Viewer() Viewer { return Viewer{Identity: c.Identity, Network: c.Network} }

// RoomParams name the room that a request is about.
type RoomParams struct {
	// A room that the caller moderates without being in it. By default, the current room.
	Room string `json:"room,omitempty"`
}

// Target returns the room, and whether the caller is outside it. The method's action must be one in a room, so that the
// access policy has checked both.
func (in RoomParams) Target(c Caller) (name string, outside bool) {
	own := c.Seat.Room()
	if in.Room == "" || in.Room == own {
		return own, false
	}
	return in.Room, true
}

// ErrRoomEmpty is the response when [RoomParams] name a room that does not exist.
var ErrRoomEmpty = wire.NotFound("no such room: it is empty and not persistent")

// PersonOf converts an identity to its database representation.
func PersonOf(who identity.Identity) person.Person {
	return person.Person{ID: who.User.ID, Name: who.User.Name, Guest: who.Guest}
}

// Millis converts t to Unix milliseconds, the protocol's time format. The zero time yields 0.
func Millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// Writer returns the caller's network and user ID. Unlike QuotaKey, it has the user over HTTP too.
func (c Caller) Writer() quota.Key { return quota.Key{Network: c.QuotaKey.Network, User: c.User.ID} }
