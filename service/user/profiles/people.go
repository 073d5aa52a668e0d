package profiles

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

type peopleParams struct {
	// Up to 100 user IDs. The connection is notified of changes to the last 500 users it requested.
	Users []string `json:"users,omitempty"`
	// Instead of `users`: a name or login prefix, or any part in Chinese, Japanese or Korean characters.
	Search *string `json:"search,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in peopleParams) Escalation(caller.Caller) policy.Action {
	if in.Search != nil {
		return policy.SearchUsers
	}
	return ""
}

type peopleResult struct {
	People []accountwire.PublicProfile `json:"people"`
}

// people looks up to 100 users, with or without an account. An access token finds only those whom it could list or
// contact, and those who share its room or one of its conversations.
func (s *Service) people(ctx context.Context, c caller.Caller, in peopleParams) (caller.Continuation, error) {
	users := in.Users
	switch {
	case (in.Search != nil) == (users != nil):
		return nil, wire.InvalidParams("exactly one of users and search is required")
	case len(users) > accounts.PageSize:
		return nil, wire.Invalid("users has %d IDs, the maximum is %d", len(users), accounts.PageSize)
	}
	return s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
		found, err := s.find(ctx, c, in)
		profiles := make([]accountwire.PublicProfile, len(found))
		for i, person := range found {
			profiles[i].Person = person
		}
		if err == nil && c.May(policy.ListMembers, caller.Target{}) == nil {
			err = s.cfg.Identify(ctx, profiles)
		}
		return peopleResult{profiles}, err
	}), nil
}

func (s *Service) find(ctx context.Context, c caller.Caller, in peopleParams) (found []accountwire.Person, err error) {
	if in.Search != nil {
		all, err := s.store.List(ctx,
			accountdb.Query{Search: *in.Search, State: accountdb.Active, Limit: accounts.PageSize})
		for _, a := range all {
			found = append(found, accountwire.PersonOf(a))
		}
		return found, err
	}
	users, err := s.knownTo(ctx, c, in.Users)
	if err != nil {
		return nil, err
	}
	s.cfg.Watchers.add(c.Seat, users)
	all, err := s.store.People(ctx, users)
	for _, known := range all {
		if known.Account != nil {
			found = append(found, accountwire.PersonOf(*known.Account))
		} else {
			found = append(found, accountwire.Person{ID: known.ID, Name: known.Name})
		}
	}
	return found, err
}

// knownTo leaves out the users whose existence the caller's access token hides.
func (s *Service) knownTo(ctx context.Context, c caller.Caller, users []string) ([]string, error) {
	if c.Guest || c.Device != "" || c.Grants.Admin {
		return users, nil
	}
	findsAnyone := c.Grants.List || c.Grants.Call || c.Grants.Whisper == identity.WhisperAny
	var known, others []string
	for _, user := range users {
		isFound := c.Grants.MayContact(user) && (findsAnyone || c.Grants.Contacts != nil)
		if isFound || user == c.User.ID || c.Seat.RoomWith(user) != "" {
			known = append(known, user)
		} else {
			others = append(others, user)
		}
	}
	if len(others) == 0 {
		return known, nil
	}
	met, err := s.cfg.Acquaintances(ctx, c.User.ID, others)
	return append(known, met...), err
}
