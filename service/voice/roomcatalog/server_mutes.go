package roomcatalog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/user/groups"
)

// kindServerMute is owned by a persistent room. Its subject is the muted user, and its value a storedMute.
const kindServerMute records.Kind = "server_mute"

type storedMute struct {
	At     int64       `json:"at"`               // Unix milliseconds
	Origin string      `json:"origin,omitempty"` // a guest's address
	Name   string      `json:"name,omitempty"`
	Rank   policy.Rank `json:"rank,omitempty"` // of whoever imposed it
}

func decodeMute(record records.Record) (stored storedMute) {
	_ = json.Unmarshal([]byte(record.Value), &stored) // without its details, the user is still muted
	stored.Name = cmp.Or(stored.Name, record.Subject)
	return stored
}

// serverMuteObject is a ServerMute of the protocol: a user who is server muted in a persistent room.
type serverMuteObject struct {
	User identity.User `json:"user"`
	// Unix time in milliseconds.
	Time int64 `json:"time"`
	// A higher rank has imposed it, so the caller cannot lift it.
	Locked bool `json:"locked,omitempty"`
}

func (r *Editor) serverMutesOnWire(e *entry, rank policy.Rank) (all []serverMuteObject) {
	for _, record := range r.cfg.Records.Of(kindServerMute, recordOwner(e.Key)) {
		stored := decodeMute(record)
		all = append(all, serverMuteObject{
			identity.User{ID: record.Subject, Name: stored.Name}, stored.At, !policy.MayLift(rank, stored.Rank),
		})
	}
	return all
}

// ServerMuted returns the user of a persistent room's stored server mute and the rank behind it, or false if there is
// none. It does not block.
func (r *Catalog) ServerMuted(name, user string) (live.Person, policy.Rank, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return live.Person{}, 0, false
	}
	record, found := r.cfg.Records.Get(kindServerMute, recordOwner(e.Key), user)
	stored := decodeMute(record)
	return live.Person{
		Participant: room.Participant{User: user, Name: stored.Name},
		Origin:      stored.Origin,
		Guest:       stored.Origin != "",
	}, stored.Rank, found
}

// serverMutesChanged applies stored server mutes to live rooms, whose owner node may have missed the decision.
func (r *loader) serverMutesChanged(changed []records.Record) {
	rooms := r.current.Load().byKey
	for _, record := range changed {
		key, _ := strconv.ParseInt(strings.TrimPrefix(record.Owner, "room "), 10, 64) // see recordOwner
		if record.Kind == kindServerMute && record.Value != "" && rooms[key] != nil {
			r.cfg.Moderation.Configure(rooms[key].Name)
		}
	}
}

// serverMutes returns the stored server mutes of a persistent room.
func (r *Catalog) serverMutes(e *entry) (all []room.Decision) {
	for _, record := range r.cfg.Records.Of(kindServerMute, recordOwner(e.Key)) {
		stored := decodeMute(record)
		d := room.Decision{
			User:  record.Subject,
			State: room.StateServerMuted,
			Time:  time.UnixMilli(stored.At),
			Rank:  stored.Rank,
		}
		all = append(all, d)
		if stored.Origin != "" {
			d.User, d.Origin = "", stored.Origin
			all = append(all, d)
		}
	}
	return all
}

func muteRecord(key int64, user, name, origin string, at time.Time, rank policy.Rank) records.Record {
	record := records.Record{
		Kind:    kindServerMute,
		Owner:   recordOwner(key),
		Subject: user,
		Value:   string(wire.Encode(storedMute{at.UnixMilli(), origin, name, rank})),
	}
	if origin != "" {
		record.Expires = at.Add(guestRetention).UnixMilli()
	}
	return record
}

// SaveServerMute stores or lifts a server mute in a persistent room, so that it outlasts the room becoming empty. It
// does nothing for an ephemeral room. rank is recorded with a mute, and otherwise the highest whose mutes are lifted.
func (r *Decisions) SaveServerMute(
	ctx context.Context, name string, by quota.Key, rank policy.Rank, target live.Person, muted bool, at time.Time,
) error {
	e := r.current.Load().byName[name]
	if e == nil {
		return nil
	}
	origin := ""
	if target.Guest {
		origin = target.Origin
	}
	_, previous, _ := r.ServerMuted(name, target.User)
	changes := []records.Record{muteRecord(e.Key, target.User, target.Name, origin, at, max(rank, previous))}
	if !muted {
		mutes := room.Rules{Decisions: r.serverMutes(e)}
		for _, d := range mutes.Decisions { // the guest may have been muted under an earlier ID
			if d.User != "" && origin != "" && mutes.OriginWith(d) == origin && policy.MayLift(rank, d.Rank) {
				changes = append(changes, muteRecord(e.Key, d.User, "", "", at, 0))
			}
		}
		changes = records.Deleted(changes...)
	}
	err := r.cfg.Records.WriteShared(ctx, by, changes...)
	if errors.Is(err, storage.ErrUnavailable) {
		return wire.Unavailable("database unavailable: this applies only until the room is empty")
	}
	return err
}

// importServerMutes stores the server mutes of a room that has just become persistent.
func (r *Editor) importServerMutes(
	ctx context.Context, name string, key int64, by quota.Key, mutes []room.Decision,
) error {
	var all []records.Record
	for _, d := range mutes {
		if d.User != "" && d.State == room.StateServerMuted {
			all = append(all, muteRecord(key, d.User, r.cfg.Moderation.FindUser(name, d.User).Name,
				room.Rules{Decisions: mutes}.OriginWith(d), d.Time, d.Rank))
		}
	}
	return r.cfg.Records.WriteShared(ctx, by, all...)
}

// removeRecords deletes the server mutes and group roles of a removed room.
func (r *Editor) removeRecords(ctx context.Context, key int64) error {
	var all []records.Record
	for _, kind := range []records.Kind{kindServerMute, groups.KindRoomRole, kindGroupIssuer} {
		all = append(all, r.cfg.Records.Of(kind, recordOwner(key))...)
	}
	return r.cfg.Records.Write(ctx, netip.Prefix{}, records.Deleted(all...)...)
}
