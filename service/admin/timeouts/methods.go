package timeouts

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/directory"
)

type timeoutParams struct {
	// The user ID.
	User string `json:"user"`
	// In milliseconds, from 1,000 to 28 days. 0 ends the timeout.
	Duration int `json:"duration"`
	// Up to 200 characters, for the user and the audit log.
	Reason string `json:"reason,omitempty"`
}

type timeoutResult struct {
	// When the timeout ends, in Unix milliseconds. Absent if it was ended.
	Until int64 `json:"until,omitempty"`
}

// set bars a user from speaking, writing and calling on the whole server. It is for server moderators.
func (s *Service) set(ctx context.Context, c caller.Caller, in timeoutParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	ms, reason := int64(in.Duration), strings.Join(strings.Fields(in.Reason), " ")
	switch {
	case utf8.RuneCountInString(reason) > maxReason:
		return nil, wire.Invalid(
			"reason has %d characters, must be at most %d",
			utf8.RuneCountInString(reason),
			maxReason,
		)
	case strings.ContainsFunc(reason, unicode.IsControl):
		return nil, wire.Invalid("reason contains a control character")
	case in.User == c.User.ID:
		return nil, wire.Invalid("user is the caller")
	case ms != 0 && (ms < minDuration.Milliseconds() || ms > maxDuration.Milliseconds()):
		return nil, wire.Invalid("duration is %d, must be 0 or %d to %d ms", ms, minDuration.Milliseconds(),
			maxDuration.Milliseconds())
	}
	return func() (any, error) {
		own := records.Record{Kind: kindUser, Owner: in.User}
		addresses, more := s.addressesOf(in.User), records.Record{Kind: kindDetails, Owner: in.User}
		active, _ := s.cfg.Records.Get(kindUser, in.User, "")
		if err := c.May(policy.TimeOut, caller.Target{DecidedBy: detailsOf(s.cfg.Records, active).Rank}); err != nil {
			return nil, err
		}
		if ms == 0 {
			addresses = records.Deleted(addresses...)
		} else {
			who, err := s.describe(ctx, c, in.User)
			if err != nil {
				return nil, err
			}
			if err := c.May(policy.TimeOut, caller.Target{Rank: s.cfg.RankOf(in.User, who.Moderator)}); err != nil {
				return nil, err
			}
			now := time.Now().UnixMilli()
			own.Value, own.Expires = cmp.Or(who.Name, in.User), now+ms
			more.Value, more.Expires = string(wire.Encode(details{reason, c.RankIn("")})), own.Expires
			if who.Network != "" && len(addresses) == 0 {
				addresses = []records.Record{
					{Kind: kindAddress, Owner: who.Network, Subject: in.User, Value: strconv.FormatInt(now, 10)},
				}
			}
			for i := range addresses {
				addresses[i].Expires = own.Expires
			}
		}
		if err := s.cfg.Records.Write(ctx, netip.Prefix{}, append(addresses, own, more)...); err != nil {
			return nil, err
		}
		s.cfg.Log.Info("timeout set", "user", in.User, "by", c.User.ID, "duration", time.Duration(ms)*time.Millisecond)
		return timeoutResult{own.Expires}, nil
	}, nil
}

// describe returns what is known about the user of a timeout, or a not-found error.
func (s *Service) describe(ctx context.Context, c caller.Caller, user string) (directory.Connection, error) {
	if s.cfg.RankOf(user, false) >= policy.Moderator { // such as an API key, which no directory has
		return directory.Connection{}, nil
	}
	switch a, err := accountdb.New(s.cfg.DB).ByUser(ctx, user); {
	case err == nil:
		return directory.Connection{
			Name:      a.Name,
			Network:   cmp.Or(s.cfg.Users.AddressesOf(ctx, user)...),
			Moderator: a.Role == accountdb.Owner || a.Role == accountdb.Moderator,
		}, nil
	case !errors.Is(err, accountdb.ErrNotFound):
		return directory.Connection{}, err
	}
	if connected, found := s.cfg.Users.Connected(ctx, user)[user]; found {
		return connected, nil
	}
	if active, found := s.cfg.Records.Get(kindUser, user, ""); found {
		return directory.Connection{Name: active.Value}, nil
	}
	names, err := s.cfg.Users.Names(ctx, c, user)
	return directory.Connection{Name: names[user]}, err
}

// timeoutObject is a Timeout of the protocol: a user who may not speak or write for a time.
type timeoutObject struct {
	User identity.User `json:"user"`
	// When it ends, in Unix milliseconds.
	Until int64 `json:"until"`
	// The moderator's reason, if they gave one.
	Reason string `json:"reason,omitempty"`
	// A higher rank has imposed it, so the caller cannot lift it.
	Locked bool `json:"locked,omitempty"`
}

type timeoutsResult struct {
	Timeouts []timeoutObject `json:"timeouts"`
}

// list returns the active timeouts. It is for server moderators.
func (s *Service) list(_ context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return func() (any, error) {
		all := []timeoutObject{}
		for _, r := range s.cfg.Records.All(kindUser) {
			more := detailsOf(s.cfg.Records, r)
			all = append(all, timeoutObject{
				identity.User{ID: r.Owner, Name: r.Value}, r.Expires, more.Reason,
				!policy.MayLift(c.ReachIn(""), more.Rank),
			})
		}
		return timeoutsResult{all}, nil
	}, nil
}
