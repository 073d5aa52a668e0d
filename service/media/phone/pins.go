package phone

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"math/big"
	"net/netip"
	"strconv"
	"time"

	"hubbub/api/records"
	"hubbub/api/wire"
)

const (
	// pinLength is the number of digits. With the limits in dial_in.go, guessing one of 100 PINs takes years.
	pinLength = 10

	kindDialIn records.Kind = "dial_in"
	// pinOwner, and roomPrefix in the subject, have a space so that they never equal a user ID.
	pinOwner, roomPrefix = "dial in", "room "
	// ephemeralRetention limits the record of an ephemeral room, whose PIN is invalid once the room has emptied.
	ephemeralRetention = 7 * 24 * time.Hour
)

// destination identifies a room, as opposed to a later one of the same name. It is stored and sent between nodes as
// JSON.
type destination struct {
	Room string `json:"room"`
	// Key is the database key of a persistent room. Created is when an ephemeral one opened, in Unix milliseconds.
	Key     int64 `json:"key,omitempty"`
	Created int64 `json:"created,omitempty"`
}

// storedPIN is the value of a record.
type storedPIN struct {
	destination

	PIN string `json:"pin"`
}

// pinStore has the PINs of all rooms. Reading them needs no database.
type pinStore struct {
	records *records.Store
	catalog Catalog
	rooms   Rooms
}

// locate returns the destination that a name has now.
func (ps *pinStore) locate(ctx context.Context, name string) (destination, error) {
	if r, persistent := ps.catalog.Find(name); persistent {
		return destination{Room: name, Key: r.Key}, nil
	}
	created := ps.rooms.CreatedAt(ctx, name)
	if created == 0 {
		return destination{}, wire.NotFound("no such room")
	}
	return destination{Room: name, Created: created}, nil
}

// exists reports whether a destination is still there.
func (ps *pinStore) exists(ctx context.Context, d destination) bool {
	if d.Created != 0 {
		return ps.rooms.CreatedAt(ctx, d.Room) == d.Created
	}
	r, persistent := ps.catalog.Find(d.Room)
	return persistent && r.Key == d.Key
}

func decodePIN(r records.Record) (stored storedPIN) {
	_ = json.Unmarshal([]byte(r.Value), &stored) // a missing or damaged record has no PIN
	return stored
}

// of returns a room's PIN, or "" if dial-in is off.
func (ps *pinStore) of(ctx context.Context, name string) string {
	r, _ := ps.records.Get(kindDialIn, pinOwner, roomPrefix+name)
	if stored := decodePIN(r); stored.PIN != "" && ps.exists(ctx, stored.destination) {
		return stored.PIN
	}
	return ""
}

// find returns the room of a PIN.
func (ps *pinStore) find(ctx context.Context, pin string) (destination, bool) {
	for _, r := range ps.records.Of(kindDialIn, pinOwner) {
		if stored := decodePIN(r); pin != "" && subtle.ConstantTimeCompare([]byte(stored.PIN), []byte(pin)) == 1 {
			return stored.destination, ps.exists(ctx, stored.destination)
		}
	}
	return destination{}, false
}

// enable gives a room a PIN, unless it has one.
func (ps *pinStore) enable(ctx context.Context, name string, by netip.Prefix) error {
	if ps.of(ctx, name) != "" {
		return nil
	}
	d, err := ps.locate(ctx, name)
	if err != nil {
		return err
	}
	stored := storedPIN{destination: d}
	for taken := true; taken; {
		n, err := rand.Int(rand.Reader, big.NewInt(9e9))
		if err != nil {
			return fmt.Errorf("generate PIN: %w", err)
		}
		stored.PIN = strconv.FormatInt(1e9+n.Int64(), 10)
		other, _ := ps.find(ctx, stored.PIN)
		taken = other.Room != ""
	}
	r := records.Record{
		Kind:    kindDialIn,
		Owner:   pinOwner,
		Subject: roomPrefix + name,
		Value:   string(wire.Encode(stored)),
	}
	if d.Created != 0 {
		r.Expires = time.Now().Add(ephemeralRetention).UnixMilli()
	}
	return ps.records.Write(ctx, by, r)
}

// disable revokes a room's PIN.
func (ps *pinStore) disable(ctx context.Context, name string, by netip.Prefix) error {
	return ps.records.Write(ctx, by, records.Record{Kind: kindDialIn, Owner: pinOwner, Subject: roomPrefix + name})
}
