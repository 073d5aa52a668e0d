package timeouts

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"hubbub/api/online"
	"hubbub/api/records"
)

// maxAddresses limits the networks that one user's timeout extends to, since they choose where they connect from.
const maxAddresses = 4

// addressesOf returns the records that extend a user's timeout to later guests.
func (s *Service) addressesOf(user string) []records.Record {
	return slices.DeleteFunc(s.cfg.Records.All(kindAddress), func(r records.Record) bool { return r.Subject != user })
}

// noteAddress queues the extension of a member's timeout to guests from a client's network, who could be the same
// person after signing out. s.mu is held.
func (s *Service) noteAddress(c *online.Client, until int64) {
	if !c.Network.IsValid() || c.Identify().Guest {
		return
	}
	if _, known := s.cfg.Records.Get(
		kindAddress,
		c.Network.String(),
		c.User,
	); !known &&
		len(s.unsaved) < records.MaxTimeouts {
		s.unsaved = append(s.unsaved, records.Record{
			Kind: kindAddress, Owner: c.Network.String(), Subject: c.User,
			Value: strconv.FormatInt(time.Now().UnixMilli(), 10), Expires: until,
		})
	}
}

// saveAddresses stores the queued extensions. Those that fail stay queued.
func (s *Service) saveAddresses(ctx context.Context) {
	s.mu.Lock()
	queued := s.unsaved
	s.unsaved = nil
	s.mu.Unlock()
	for i, r := range queued {
		if len(s.addressesOf(r.Subject)) >= maxAddresses {
			continue
		}
		if err := s.cfg.Records.Write(ctx, netip.Prefix{}, r); err != nil {
			s.cfg.Log.Debug("failed to extend a timeout to an address, retrying", "user", r.Subject, "err", err)
			s.mu.Lock()
			s.unsaved = append(s.unsaved, queued[i:]...)
			s.mu.Unlock()
			return
		}
	}
}
