// Package groups manages named groups of users. Rooms assign roles to them (package roomcatalog), messages mention
// them, and their membership can follow a claim of the OIDC provider.
package groups

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/internal/storage"
)

const (
	// A group's records are owned by its key, see keyOf. The subject of kindMember is a user.
	kindName   records.Kind = "group"
	kindClaim  records.Kind = "group_oidc"
	kindMember records.Kind = "group_member"

	// KindRoomRole is owned by a persistent room. Its subject is a group's ID, and its value the members' role there.
	KindRoomRole records.Kind = "room_group"

	// The values of kindMember say who added the user.
	byModerator = "moderator"
	byProvider  = "oidc"

	// MentionPrefix followed by a group's ID mentions its members.
	MentionPrefix = "group:"

	maxGroups  = 100
	maxMembers = 1000
	maxClaim   = 256 // bytes
)

// keyOf returns the owner of a group's records. It contains a space, so it is no user ID.
func keyOf(id string) string { return "group " + id }

func idOf(key string) string { return strings.TrimPrefix(key, keyOf("")) }

// IsChange reports whether a record affects the roles that groups give.
func IsChange(r records.Record) bool {
	return r.Kind == kindName || r.Kind == kindMember || r.Kind == KindRoomRole
}

// Config holds the dependencies of a Service.
type Config struct {
	DB      *storage.DB
	Records *records.Store
	// Names returns the users' names by ID, or a not-found error for an unknown user. It may block until ctx ends.
	Names func(ctx context.Context, c caller.Caller, users ...string) (map[string]string, error)
	Hub   *online.Hub
	Log   *slog.Logger
}

// Service stores groups. It is safe for concurrent use, and its queries do not block.
type Service struct{ cfg Config }

// New returns a Service.
func New(cfg Config) *Service {
	cfg.Records.Subscribe(func(changed []records.Record) {
		var ids []string
		for _, r := range changed {
			if r.Kind == kindName {
				ids = append(ids, idOf(r.Owner))
			}
		}
		if len(ids) == 0 {
			return
		}
		frame := noticeChanged.Frame(groupsChangedEvent{ids})
		for _, c := range cfg.Hub.All() {
			if maySee(c.Identify()) {
				c.Send(frame)
			}
		}
	})
	return &Service{cfg}
}

// maySee reports whether a user may list and mention groups.
func maySee(who identity.Identity) bool { return who.Grants.Admin || !who.Guest && who.Grants.List }

// Name returns a group's name, or false if it does not exist.
func (s *Service) Name(id string) (string, bool) {
	r, found := s.cfg.Records.Get(kindName, keyOf(id), "")
	return r.Value, found
}

// Members returns the sorted IDs of a group's members.
func (s *Service) Members(id string) (users []string) {
	if _, exists := s.Name(id); !exists {
		return nil
	}
	for _, r := range s.cfg.Records.Of(kindMember, keyOf(id)) {
		users = append(users, r.Subject)
	}
	return users
}

// ExpandMentions adds the members of the mentioned groups, up to the size of one group. It drops the mentions of groups
// that do not exist or that the user may not mention.
func (s *Service) ExpandMentions(by identity.Identity, mentions []string) []string {
	var members []string
	mentions = slices.DeleteFunc(slices.Clone(mentions), func(mention string) bool {
		id, isGroup := strings.CutPrefix(mention, MentionPrefix)
		if _, exists := s.Name(id); !isGroup || !exists || !maySee(by) {
			return isGroup
		}
		members = append(members, s.Members(id)...)
		return false
	})
	slices.Sort(members)
	members = slices.DeleteFunc(slices.Compact(members),
		func(user string) bool { return slices.Contains(mentions, user) })
	return slices.Concat(mentions, members[:min(len(members), maxMembers)])
}

// FollowsProvider reports whether any group follows the OIDC provider.
func (s *Service) FollowsProvider() bool { return len(s.cfg.Records.All(kindClaim)) > 0 }

// SyncProvider makes a user a member of exactly those following groups whose value the provider reports. Members whom
// a moderator added stay.
func (s *Service) SyncProvider(ctx context.Context, user string, values []string) error {
	var changes []records.Record
	for _, claim := range s.cfg.Records.All(kindClaim) {
		member, is := s.cfg.Records.Get(kindMember, claim.Owner, user)
		switch should := slices.Contains(values, claim.Value); {
		case should && !is && len(s.cfg.Records.Of(kindMember, claim.Owner)) >= maxMembers:
			s.cfg.Log.Warn("group is full, not adding the provider's user", "group", idOf(claim.Owner), "user", user,
				"limit", maxMembers)
		case should && !is:
			changes = append(changes,
				records.Record{Kind: kindMember, Owner: claim.Owner, Subject: user, Value: byProvider})
		case !should && member.Value == byProvider:
			changes = append(changes, records.Deleted(member)...)
		}
	}
	return s.cfg.Records.Write(ctx, netip.Prefix{}, changes...)
}

// Export calls write with the name of each group that a user is in.
func (s *Service) Export(_ context.Context, who identity.Identity, write func(any) error) error {
	for _, group := range s.cfg.Records.All(kindName) {
		if _, is := s.cfg.Records.Get(kindMember, group.Owner, who.User.ID); is {
			if err := write(map[string]string{"name": group.Value}); err != nil {
				return err
			}
		}
	}
	return nil
}
