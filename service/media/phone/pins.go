package phone

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"encoding/json"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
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

// ticket is what lets a phone into a room: a PIN, or a host's call.
type ticket struct {
	destination

	issuer policy.Issuer
	action policy.Action // that the issuer must still be allowed
	id     string        // of a PIN's grant
}

func (t ticket) grant() grants.Grant {
	return grants.Grant{Kind: grants.PIN, ID: t.id, Room: t.Room, Issuer: t.issuer}
}

// isOutgoing reports whether a host has placed the call.
func (t ticket) isOutgoing() bool { return t.action == policy.CallPhones }

// storedPIN is the value of a record.
type storedPIN struct {
	destination

	PIN    string        `json:"pin"`
	Issuer policy.Issuer `json:"issuer,omitzero"`
	// Enter is the widest `enter` under which the PIN was shown. It is empty in a record of an earlier release.
	Enter string `json:"enter,omitempty"`
	// ID is that of its grant, which a narrower `enter` does not change. An earlier release does not store it.
	ID string `json:"id,omitempty"`

	expires int64 // of its record
}

func (p storedPIN) ticket() ticket { return ticket{p.destination, p.Issuer, policy.Broadcast, p.ID} }

func (p storedPIN) record() records.Record {
	r := records.Record{Kind: kindDialIn, Owner: pinOwner, Subject: roomPrefix + p.Room, Expires: p.expires}
	r.Value = string(wire.Encode(p))
	return r
}

// pinStore has the PINs of all rooms. Finding one needs no database.
type pinStore struct {
	cfg *Config
	mu  sync.Mutex // held from reading a record to writing it
}

// locate returns the destination that a name has now.
func (ps *pinStore) locate(ctx context.Context, name string) (destination, error) {
	if r, persistent := ps.cfg.Catalog.Find(name); persistent {
		return destination{Room: name, Key: r.Key}, nil
	}
	created := ps.cfg.Rooms.CreatedAt(ctx, name)
	if created == 0 {
		return destination{}, wire.NotFound("no such room")
	}
	return destination{Room: name, Created: created}, nil
}

// exists reports whether a destination is still there.
func (ps *pinStore) exists(ctx context.Context, d destination) bool {
	if d.Created != 0 {
		return ps.cfg.Rooms.CreatedAt(ctx, d.Room) == d.Created
	}
	r, persistent := ps.cfg.Catalog.Find(d.Room)
	return persistent && r.Key == d.Key
}

func decodePIN(r records.Record) (stored storedPIN) {
	_ = json.Unmarshal([]byte(r.Value), &stored) // a missing or damaged record has no PIN
	if stored.expires = r.Expires; stored.Created != 0 && stored.Enter == "" {
		stored.Enter = enterLevels[0]
	}
	if stored.ID == "" && stored.PIN != "" {
		stored.ID = identity.IDOf(stored.Room + "\n" + stored.PIN)
	}
	return stored
}

func (ps *pinStore) all() (all []storedPIN) {
	for _, r := range ps.cfg.Records.Of(kindDialIn, pinOwner) {
		all = append(all, decodePIN(r))
	}
	return all
}

// get returns a room's record, whose room may be gone.
func (ps *pinStore) get(name string) storedPIN {
	r, _ := ps.cfg.Records.Get(kindDialIn, pinOwner, roomPrefix+name)
	return decodePIN(r)
}

// isOn reports whether a record is the PIN of an existing room.
func (ps *pinStore) isOn(ctx context.Context, p storedPIN) bool {
	return p.PIN != "" && ps.exists(ctx, p.destination)
}

// find returns what a PIN admits to, or false if it does not work now.
func (ps *pinStore) find(ctx context.Context, pin string) (ticket, bool) {
	for _, p := range ps.all() {
		if subtle.ConstantTimeCompare([]byte(p.PIN), []byte(pin)) == 1 && ps.isOn(ctx, p) {
			return p.ticket(), !ps.isOutdated(p) && ps.cfg.checkTicket(p.ticket()) == nil
		}
	}
	return ticket{}, false
}

// enable gives a room a PIN, unless it has one that works.
func (ps *pinStore) enable(ctx context.Context, name string, issuer policy.Issuer, by netip.Prefix) error {
	return ps.issue(ctx, name, issuer, by, func(old storedPIN) (bool, error) {
		return !ps.isOn(ctx, old) || ps.cfg.checkTicket(old.ticket()) != nil, nil
	})
}

// replace gives a room that has a PIN a new one.
func (ps *pinStore) replace(ctx context.Context, name string, issuer policy.Issuer, by netip.Prefix) error {
	return ps.issue(ctx, name, issuer, by, func(old storedPIN) (bool, error) {
		if !ps.isOn(ctx, old) {
			return false, wire.Conflict("dial-in is off in this room")
		}
		return true, nil
	})
}

// issue stores a new PIN if needed says so of the present one.
func (ps *pinStore) issue(
	ctx context.Context, name string, issuer policy.Issuer, by netip.Prefix, needed func(storedPIN) (bool, error),
) error {
	d, err := ps.locate(ctx, name)
	if err != nil {
		return err
	}
	old := ps.get(name)
	if is, err := needed(old); !is {
		return err
	}
	p := storedPIN{destination: d, Issuer: issuer, Enter: ps.enterOf(name), ID: identity.NewID()}
	if d.Created != 0 {
		p.expires = time.Now().Add(ephemeralRetention).UnixMilli()
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p.PIN = ps.derive([]byte(rand.Text()), old)
	return ps.write(ctx, by, p)
}

// derive returns a successor to a room's PIN that no other room has. It is unpredictable without the key.
func (ps *pinStore) derive(key []byte, old storedPIN) string {
	taken := map[string]bool{old.PIN: true}
	for _, p := range ps.all() {
		taken[p.PIN] = true
	}
	mac := hmac.New(sha256.New, key)
	for {
		mac.Write([]byte("dial-in PIN\n" + old.Room + "\n" + old.PIN))
		if pin := strconv.FormatUint(1e9+binary.BigEndian.Uint64(mac.Sum(nil))%9e9, 10); !taken[pin] {
			return pin
		}
	}
}

// write stores a record. ps.mu is held.
func (ps *pinStore) write(ctx context.Context, by netip.Prefix, p storedPIN) error {
	return ps.cfg.Records.Write(ctx, by, p.record())
}

// disable revokes a room's PIN, even while the database is unavailable.
func (ps *pinStore) disable(ctx context.Context, name string, by netip.Prefix) error {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.cfg.Records.Revoke(ctx, by, records.Record{Kind: kindDialIn, Owner: pinOwner, Subject: roomPrefix + name})
}

// Grants implements [grants.Source].
func (s *Service) Grants(ctx context.Context, rooms []string) (found []grants.Grant, _ error) {
	for _, name := range rooms {
		if p := s.pins.get(name); p.Created == 0 && s.pins.isOn(ctx, p) {
			found = append(found, p.ticket().grant())
		}
	}
	return found, nil
}

// RevokeGrant implements [grants.Source].
func (s *Service) RevokeGrant(ctx context.Context, g grants.Grant) error {
	return s.pins.disable(ctx, g.Room, netip.Prefix{})
}
