package members

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountwire"
)

const (
	defaultLimit, maxLimit = 100, 200
	maxUsers               = 100
	maxSearch              = 64 // code points
	listTimeout            = 5 * time.Second
)

type listParams struct {
	// Only those who may read this room.
	Room string `json:"room,omitempty"`
	// Only these user IDs, up to 100.
	Users []string `json:"users,omitempty"`
	// A part of a name or login, of up to 64 characters. Case and accents do not count.
	Search string `json:"search,omitempty"`
	// The number of members to skip.
	Offset int `json:"offset,omitempty"`
	// Up to 200. The default is 100.
	Limit int `json:"limit,omitempty"`
}

func (in listParams) check() error {
	switch {
	case in.Offset < 0:
		return wire.Invalid("offset is negative")
	case in.Limit < 0 || in.Limit > maxLimit:
		return wire.Invalid("limit is %d, must be 1 to %d", in.Limit, maxLimit)
	case len(in.Users) > maxUsers:
		return wire.Invalid("users has %d IDs, the maximum is %d", len(in.Users), maxUsers)
	case utf8.RuneCountInString(in.Search) > maxSearch:
		return wire.Invalid("search has more than %d characters", maxSearch)
	case in.Room != "":
		if err := identity.CheckIdentifier("room", in.Room); err != nil {
			return err
		}
	}
	return nil
}

// memberObject is a ListedMember of the protocol: a user in the member list.
type memberObject struct {
	accountwire.PublicProfile

	// `dnd` is do not disturb. An invisible user is `offline`.
	Status string `json:"status" enum:"online,idle,dnd,offline"`
}

// sectionObject is a MemberSection of the protocol: consecutive members under one heading.
type sectionObject struct {
	// All but `offline` have only online users.
	Kind string `json:"kind" enum:"owner,moderator,group,online,offline"`
	// The group's ID.
	Group string `json:"group,omitempty"`
	// The group's name.
	Name string `json:"name,omitempty"`
	// The number of its members, on all pages.
	Count int `json:"count"`
}

type memberListResult struct {
	// The sections of the whole list that are not empty, in order.
	Sections []sectionObject `json:"sections"`
	// The members from `offset` on, by section and then by name.
	Members []memberObject `json:"members"`
}

// list returns a page of the member list: the active accounts, and the connected users without one. The connection then
// gets one `members_changed` when the list may have changed.
func (s *Service) list(ctx context.Context, c caller.Caller, in listParams) (caller.Continuation, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if in.Room != "" && !s.cfg.IsListed(in.Room, c.Viewer()) {
		return nil, wire.NotFound("no such room")
	}
	if !c.OverHTTP {
		s.subscribe(c.Seat)
	}
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		return s.page(ctx, in)
	}, nil
}

func (s *Service) page(ctx context.Context, in listParams) (memberListResult, error) {
	all, err := s.current(ctx)
	if err != nil {
		return memberListResult{}, err
	}
	rows := all.rows
	if in.Room != "" {
		rows = all.readersOf(in.Room, s.cfg.IsListed)
	}
	if in.Users != nil {
		users := slices.Sorted(slices.Values(in.Users))
		rows = filter(rows, func(r *row) bool {
			_, found := slices.BinarySearch(users, r.profile.ID)
			return found
		})
	}
	if text := strings.TrimPrefix(fold(in.Search), "@"); text != "" {
		rows = filter(rows, func(r *row) bool {
			hasText := strings.Contains(r.folded, text) || strings.Contains(r.login, text)
			return hasText || identity.MatchesUnspaced(r.folded, text)
		})
	}
	sections := slices.Clone(all.sections)
	for _, r := range rows {
		sections[r.section].Count++
	}
	rows = rows[min(in.Offset, len(rows)):]
	members := make([]memberObject, min(cmp.Or(in.Limit, defaultLimit), len(rows)))
	for i := range members {
		members[i] = memberObject{all.accounts.profileOf(rows[i].entry), rows[i].status}
	}
	sections = slices.DeleteFunc(sections, func(s sectionObject) bool { return s.Count == 0 })
	return memberListResult{sections, members}, nil
}
