// Package addressbans extends a ban from the server to later guests from the banned user's addresses, who could be the
// same person after signing out.
package addressbans

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"hubbub/api/records"
)

const (
	// kind is owned by a network. Its subject is the banned user, and its value the start in Unix milliseconds.
	kind records.Kind = "ban_address"
	// duration limits the extension, since providers give addresses to other customers.
	duration = 30 * 24 * time.Hour
)

// Bans is safe for concurrent use.
type Bans struct {
	Records *records.Store
	// AddressesOf returns the networks that a user has recently connected from. It may wait briefly for other nodes.
	AddressesOf func(ctx context.Context, user string) []string
	// IsBanned reports whether a user is banned from the server or disabled. It must not block.
	IsBanned func(user string) bool
}

// Set decides whether a user's ban covers their addresses. A ban of a user without a known address covers none.
func (b Bans) Set(ctx context.Context, user string, covers bool) error {
	changes := records.Deleted(
		slices.DeleteFunc(b.Records.All(kind), func(r records.Record) bool { return r.Subject != user })...)
	if now := time.Now(); covers {
		changes = nil
		for _, network := range b.AddressesOf(ctx, user) {
			changes = append(changes, records.Record{
				Kind: kind, Owner: network, Subject: user,
				Value: strconv.FormatInt(now.UnixMilli(), 10), Expires: now.Add(duration).UnixMilli(),
			})
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return b.Records.Write(ctx, netip.Prefix{}, changes...)
}

// Covers reports whether a ban in force applies to somebody who was first seen at since. It does not block.
func (b Bans) Covers(network netip.Prefix, since time.Time) bool {
	return network.IsValid() && slices.ContainsFunc(b.Records.Of(kind, network.String()), func(r records.Record) bool {
		start, err := strconv.ParseInt(r.Value, 10, 64)
		return err == nil && since.UnixMilli() >= start && b.IsBanned(r.Subject)
	})
}
