package groups

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

type groupsChangedEvent struct {
	// Their IDs.
	Groups []string `json:"groups"`
}

// Groups were created, renamed or removed, or `restrictMentions` changed. Reload them with `groups`.
const noticeChanged wire.Notice[groupsChangedEvent] = "groups_changed"

// groupObject is a UserGroup of the protocol: a named set of users. `group:` and its ID mentions them.
type groupObject struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// The number of members.
	Members int `json:"members"`
	// The value of the OIDC role claim that it follows. Only server moderators get it.
	OIDC string `json:"oidc,omitempty"`
	// Only server moderators may mention it.
	RestrictMentions bool `json:"restrictMentions,omitempty"`
}

type groupResult struct {
	Group groupObject `json:"group"`
}

type groupsResult struct {
	// Sorted by name.
	Groups []groupObject `json:"groups"`
}

func (s *Service) object(id string, viewer identity.Identity) groupObject {
	name, _ := s.Name(id)
	o := groupObject{ID: id, Name: name, Members: len(s.Members(id)), RestrictMentions: s.restrictsMentions(id)}
	if claim, _ := s.cfg.Records.Get(kindClaim, keyOf(id), ""); s.mayManage(viewer) {
		o.OIDC = claim.Value
	}
	return o
}

type listParams struct{}

// Escalation implements [caller.Escalating].
func (listParams) Escalation(c caller.Caller) policy.Action {
	if c.May(policy.ManageGroups, caller.Target{}) == nil {
		return ""
	}
	return policy.SearchUsers
}

// list returns all groups. It requires an account, or a token with `list` or `admin`.
func (s *Service) list(_ context.Context, c caller.Caller, _ listParams) (caller.Continuation, error) {
	return func() (any, error) {
		all := []groupObject{}
		for _, r := range s.cfg.Records.All(kindName) {
			all = append(all, s.object(idOf(r.Owner), c.Identity))
		}
		slices.SortFunc(all,
			func(a, b groupObject) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		return groupsResult{all}, nil
	}, nil
}

type groupParams struct {
	// The group's ID.
	Group string `json:"group"`
}

// memberObject is a GroupMember of the protocol: a user in a group.
type memberObject struct {
	User identity.User `json:"user"`
	// The OIDC provider added them, and will remove them.
	OIDC bool `json:"oidc,omitempty"`
}

type membersResult struct {
	Members []memberObject `json:"members"`
}

// checkExists returns an error unless the group exists.
func (s *Service) checkExists(id string) error {
	if _, exists := s.Name(id); !exists {
		return wire.NotFound("group not found")
	}
	return nil
}

// members lists a group's members. It is for server moderators.
func (s *Service) members(ctx context.Context, _ caller.Caller, in groupParams) (caller.Continuation, error) {
	if err := s.checkExists(in.Group); err != nil {
		return nil, err
	}
	return func() (any, error) {
		known, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) (map[string]person.Seen, error) {
			return person.GetAll(ctx, q, s.Members(in.Group))
		})
		if err != nil {
			return nil, err
		}
		all := []memberObject{}
		for _, r := range s.cfg.Records.Of(kindMember, keyOf(in.Group)) {
			all = append(
				all,
				memberObject{
					identity.User{ID: r.Subject, Name: cmp.Or(known[r.Subject].Name, r.Subject)},
					r.Value == byProvider,
				},
			)
		}
		return membersResult{all}, nil
	}, nil
}

type makeGroupParams struct {
	// Up to 64 characters, and unique regardless of case and spacing.
	Name string `json:"name" text:"name"`
	// A value of the OIDC role claim. Its users become members.
	OIDC string `json:"oidc,omitempty"`
	// The members' user IDs.
	Add []string `json:"add,omitempty"`
}

// create creates a group. It is for server moderators.
func (s *Service) create(ctx context.Context, c caller.Caller, in makeGroupParams) (caller.Continuation, error) {
	group := changeGroupParams{Group: identity.NewID()[:12], Name: &in.Name, OIDC: &in.OIDC, Add: in.Add}
	return s.save(ctx, c, group, func(changes []records.Record) error {
		return s.cfg.Records.Write(ctx, netip.Prefix{}, changes...)
	}), nil
}

type changeGroupParams struct {
	// The group's ID.
	Group string  `json:"group"`
	Name  *string `json:"name,omitempty" text:"name"`
	// As in `make_group`; empty follows none. A change removes the members that the provider added.
	OIDC *string `json:"oidc,omitempty"`
	// Whether only server moderators may mention the group.
	RestrictMentions *bool `json:"restrictMentions,omitempty"`
	// User IDs to add.
	Add []string `json:"add,omitempty"`
	// User IDs to remove.
	Remove []string `json:"remove,omitempty"`
}

// change renames a group or changes its members. It is for server moderators.
func (s *Service) change(ctx context.Context, c caller.Caller, in changeGroupParams) (caller.Continuation, error) {
	if err := s.checkExists(in.Group); err != nil {
		return nil, err
	}
	return s.save(ctx, c, in, func(changes []records.Record) error {
		// A new name must not restore a group that was removed meanwhile.
		return s.cfg.Records.Update(
			ctx,
			netip.Prefix{},
			records.Record{Kind: kindName, Owner: keyOf(in.Group)},
			changes...)
	}), nil
}

func (s *Service) save(
	ctx context.Context, c caller.Caller, in changeGroupParams, write func([]records.Record) error,
) caller.Continuation {
	return func() (any, error) {
		changes, err := s.settingChanges(in)
		if err != nil {
			return nil, err
		}
		if n := len(slices.Compact(slices.Sorted(slices.Values(in.Add)))); n > maxMembers {
			return nil, wire.Conflict("add has %d users, the maximum of a group is %d", n, maxMembers)
		}
		for i, user := range slices.Concat(in.Remove, in.Add) {
			if err := identity.CheckIdentifier("user", user); err != nil {
				return nil, err
			}
			member := records.Record{Kind: kindMember, Owner: keyOf(in.Group), Subject: user}
			if i >= len(in.Remove) {
				member.Value = byModerator
			}
			changes = append(changes, member)
		}
		added := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(in.Add))), func(user string) bool {
			_, isMember := s.cfg.Records.Get(kindMember, keyOf(in.Group), user)
			return isMember
		})
		if _, err := s.cfg.Names(ctx, c, added...); err != nil {
			return nil, err
		}
		if err := write(changes); err != nil {
			return nil, err
		}
		s.cfg.Log.Info("group saved", "group", in.Group, "by", c.User.ID, "added", len(in.Add),
			"removed", len(in.Remove))
		return groupResult{s.object(in.Group, c.Identity)}, nil
	}
}

// settingChanges validates a group's settings, and returns the records to write for them.
func (s *Service) settingChanges(in changeGroupParams) (changes []records.Record, err error) {
	key := keyOf(in.Group)
	if in.Name != nil {
		if err := identity.CheckName(*in.Name); err != nil {
			return nil, err
		}
		changes = append(changes, records.Record{Kind: kindName, Owner: key, Value: *in.Name})
	}
	if in.RestrictMentions != nil {
		mentions := records.Record{Kind: kindMentions, Owner: key}
		if *in.RestrictMentions {
			mentions.Value = "moderators"
		}
		changes = append(changes, mentions)
	}
	before, _ := s.cfg.Records.Get(kindClaim, key, "")
	if in.OIDC == nil || strings.TrimSpace(*in.OIDC) == before.Value {
		return changes, nil
	}
	claim := strings.TrimSpace(*in.OIDC)
	if len(claim) > maxClaim || strings.ContainsFunc(claim, func(r rune) bool { return r < ' ' }) {
		return nil, wire.Invalid("oidc must have at most %d bytes and no control characters", maxClaim)
	}
	provided := slices.DeleteFunc(s.cfg.Records.Of(kindMember, key),
		func(r records.Record) bool { return r.Value != byProvider })
	return append(
		append(changes, records.Deleted(provided...)...),
		records.Record{Kind: kindClaim, Owner: key, Value: claim},
	), nil
}

// remove deletes a group. Its members lose the access and roles that it gave them. It is for server moderators.
func (s *Service) remove(ctx context.Context, c caller.Caller, in groupParams) (caller.Continuation, error) {
	if err := s.checkExists(in.Group); err != nil {
		return nil, err
	}
	return func() (any, error) {
		name := records.Record{Kind: kindName, Owner: keyOf(in.Group)} // the group's other records go with it
		if err := s.cfg.Records.Write(ctx, netip.Prefix{}, name); err != nil {
			return nil, err
		}
		s.cfg.Log.Info("group removed", "group", in.Group, "by", c.User.ID)
		return struct{}{}, nil
	}, nil
}
