package roomaccess

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

const (
	readersPerPage = 200
	// kindBearers is the RPC that lists who is connected to a node with a token or an invitation for a room.
	kindBearers = "room bearers"
	maxBearers  = 2000 // per node
	rpcTimeout  = time.Second
)

// Why a user can read a room. The values are part of the protocol.
const (
	byRank    = "rank"
	asBot     = "bot"
	byLink    = "link"
	byToken   = "token"
	asPresent = "present"
	byRole    = "role"
	byGroup   = "group"
)

// reasonOrder puts first what a host is least likely to know.
var reasonOrder = []string{byLink, byToken, asPresent, asBot, byRank, byRole, byGroup}

// readerObject is a RoomReader of the protocol: somebody who can read or hear a room. It is also sent between nodes.
type readerObject struct {
	User identity.User `json:"user"`
	// `role` or `group`: a role in the room. `rank`: a server moderator or owner. `bot`: a bot that needs no role here.
	// `link`: a guest with an invitation. `token`: connected with an access token for it. `present`: in the room without
	// any of these, like a phone caller.
	Reason string `json:"reason" enum:"link,token,present,bot,rank,role,group"`
	Role   string `json:"role,omitempty" enum:"host,speaker,listener"`
	Rank   string `json:"rank,omitempty" enum:"moderator,owner"`
	Bot    bool   `json:"bot,omitempty"`
	// The account waits for approval or is disabled, and has this access once it is active.
	Inactive bool `json:"inactive,omitempty"`
	// Whoever gave the role is banned from the room. The user has this access again once that ban is lifted.
	Suspended bool `json:"suspended,omitempty"`
	// The role was given with `moderate`, and gives no access once the room is private.
	VisitOnly bool `json:"visitOnly,omitempty"`
	// The name of the group that gives the role.
	Group string `json:"group,omitempty"`
	// The user who gave the role.
	By string `json:"by,omitempty"`
	// The ID of the grant that they came by. It may have ended since.
	Grant string `json:"grant,omitempty"`
	// The room's creator, whose host role only server moderators can take. Absent if the caller is one.
	Protected bool `json:"protected,omitempty"`
}

type accessParams struct {
	Room string `json:"room"`
	// The number of readers to skip.
	Offset int `json:"offset,omitempty"`
	// Lists the guests with an invitation last, of whom there can be thousands.
	GuestsLast bool `json:"guestsLast,omitempty"`
}

// accessResult is a RoomAccess of the protocol: who can read or hear a persistent room, and the ways into it.
type accessResult struct {
	// Who is admitted without being listed: all accounts, or also all guests. Absent for a private room.
	Everyone string `json:"everyone,omitempty" enum:"accounts,guests"`
	// The server has API keys, which read every room and can give any user a token for it.
	Tokens bool `json:"tokens,omitempty"`
	// The server sends the messages of rooms to a webhook receiver.
	Webhooks bool `json:"webhooks,omitempty"`
	// More than 2,000 guests have come by invitations, so the earliest are missing from `readers`.
	MoreGuests bool `json:"moreGuests,omitempty"`
	// Invitations of v0.1.0 or earlier, from before the room was persistent, or beyond the limit on listed ones may work
	// without being listed, until all invitations are revoked.
	Unlisted bool `json:"unlisted,omitempty"`
	// A node of the cluster did not respond, so connected users may be missing from `readers` and `participants`.
	Incomplete bool `json:"incomplete,omitempty"`
	// Up to 200, in the order of the values of `reason`.
	Readers []readerObject `json:"readers"`
	// The number of readers on all pages.
	Total int `json:"total"`
	// Newest first, on the first page only.
	Grants []grants.Object `json:"grants"`
	// Up to 1,000 users who are in voice, on the first page only. They stay when the room admits fewer people,
	// unless it has `removeUnadmitted`.
	Participants []identity.User `json:"participants,omitempty"`
	// The IDs of the guests among `participants`.
	Guests []string `json:"guests,omitempty"`
	// The names of the users in `by`, by ID.
	Names map[string]string `json:"names"`
}

// roomAccess lists everybody who can read or hear a persistent room and why, and every way into it. The access policy
// decides each entry. It is for the room's hosts and server moderators.
func (s *Service) roomAccess(ctx context.Context, c caller.Caller, in accessParams) (caller.Continuation, error) {
	if in.Offset < 0 {
		return nil, wire.Invalid("offset is %d, must be at least 0", in.Offset)
	}
	return func() (any, error) {
		s.cfg.Grants.AwaitUses(ctx, in.Room)
		ways, err := s.cfg.Grants.In(ctx, in.Room)
		if err != nil {
			return nil, err
		}
		ways = slices.DeleteFunc(ways, func(g grants.Grant) bool { // those to an earlier room of this name
			return g.Kind == grants.Invitation && !s.admits(guestBy(g, "guest"), in.Room)
		})
		result := accessResult{
			Everyone: s.everyoneIn(in.Room),
			Tokens:   s.cfg.Tokens.HaveTokens(),
			Webhooks: s.cfg.Webhooks,
		}
		if result.Unlisted, err = s.cfg.Grants.HasUnlisted(ctx, in.Room); err != nil {
			return nil, err
		}
		// Hosts must be able to find and revoke a grant while a node is failing.
		inside, err := s.participantsOf(ctx, in.Room)
		connected, complete := s.connected(ctx, in.Room, result.Everyone, inside)
		result.Incomplete = err != nil || !complete
		users, err := s.cfg.Grants.UsersIn(ctx, in.Room)
		if err != nil {
			return nil, err
		}
		result.MoreGuests = grants.AreTruncated(users, in.Room)
		readers, err := s.readersOf(ctx, in.Room, ways, users, connected)
		if err != nil {
			return nil, err
		}
		if in.GuestsLast {
			readers = withGuestsLast(readers)
		}
		if in.Offset > 0 {
			ways, inside = nil, nil
		}
		result.Total, result.Grants = len(readers), s.cfg.Grants.Describe(ways)
		result.Participants = inside[:min(maxListed, len(inside))]
		for _, u := range result.Participants {
			if s.identityOf(u.ID).Guest {
				result.Guests = append(result.Guests, u.ID)
			}
		}
		readers = readers[min(in.Offset, len(readers)):]
		result.Readers = append([]readerObject{}, readers[:min(readersPerPage, len(readers))]...)
		for i, r := range result.Readers {
			result.Readers[i].Protected = r.Reason == byRole &&
				s.cfg.Catalog.CheckAmongHosts(c, in.Room, r.User.ID, "") != nil
		}
		result.Names, err = s.name(ctx, result.Readers, result.Grants)
		return result, err
	}, s.require(in.Room)
}

func (s *Service) admits(who identity.Identity, name string) bool {
	return s.cfg.Access.Check(caller.Viewer{Identity: who}, nil, policy.Enter, caller.Target{Room: name}) == nil
}

func guestBy(g grants.Grant, user string) identity.Identity {
	return identity.Identity{User: identity.User{ID: user}, Guest: true, Grants: g.Claims()}
}

// identityOf returns a user as they would connect without a token for any one room.
func (s *Service) identityOf(user string) identity.Identity {
	account, _ := s.cfg.Account(user)
	who := identity.Member(identity.User{ID: user}, "", account.Rank >= policy.Moderator)
	if account.Rank != 0 {
		who.Device, who.Bot = "any", account.Creator != ""
	}
	who.Guest = account.Rank == 0 && identity.IsGuestID(user)
	return who
}

func (s *Service) everyoneIn(name string) string {
	stranger := s.identityOf("a stranger") // no user's ID has a space
	switch guest := (identity.Identity{User: stranger.User, Grants: stranger.Grants, Guest: true}); {
	case s.cfg.Tokens.HaveGuests() && s.admits(guest, name):
		return "guests"
	case s.admits(stranger, name):
		return "accounts"
	}
	return ""
}

// readersOf puts everybody who might have access to the policy, and adds those who are connected.
func (s *Service) readersOf(
	ctx context.Context, name string, ways []grants.Grant, users []grants.User, connected []readerObject,
) ([]readerObject, error) {
	staff, err := s.cfg.StaffAndBots(ctx)
	if err != nil {
		return nil, err
	}
	found := make(map[string]readerObject)
	consider := func(who identity.Identity, r readerObject) {
		if _, listed := found[who.User.ID]; !listed && s.admits(who, name) &&
			s.cfg.Access.RestrictionsOf(who.User.ID, "")&policy.ServerBan == 0 {
			r.User, r.Bot, r.Rank = who.User, who.Bot, rankNames[s.cfg.Access.RankOf(who.User.ID, false)]
			found[who.User.ID] = r
		}
	}
	s.cfg.Catalog.EachMember(name, func(user, role, by, group string) {
		r := readerObject{Reason: byRole, Role: role, By: by, Group: group}
		r.VisitOnly = s.cfg.Catalog.IsVisitOnly(name, user)
		if group != "" {
			r.Reason = byGroup
		}
		consider(s.identityOf(user), r)
		if account, _ := s.cfg.Account(user); account.Rank != 0 && !account.Active && found[user].Reason == "" {
			r.User.ID, r.Inactive = user, true
			found[user] = r
		}
		if s.cfg.Catalog.IsHeldOut(name, user) && found[user].Reason == "" {
			r.User.ID, r.Suspended = user, true
			found[user] = r
		}
	})
	for _, user := range staff {
		if who := s.identityOf(user); who.Grants.Admin {
			consider(who, readerObject{Reason: byRank})
		} else {
			consider(who, readerObject{Reason: asBot})
		}
	}
	byID := make(map[string]grants.Grant, len(ways))
	for _, g := range ways {
		byID[g.ID] = g
	}
	for _, u := range users {
		g := byID[u.Grant]
		if r, listed := found[u.ID]; listed && (g.ID != "" || u.Room == name) {
			r.Grant = cmp.Or(r.Grant, u.Grant)
			found[u.ID] = r
		} else if g.Kind == grants.Invitation && s.identityOf(u.ID).Guest && s.cfg.Grants.Check(g, policy.Enter) == nil {
			consider(guestBy(g, u.ID), readerObject{Reason: byLink, Grant: g.ID})
		}
	}
	for _, r := range connected {
		known := cmp.Or(found[r.User.ID], r)
		known.User = r.User // a session has the newest name
		found[r.User.ID] = known
	}
	return slices.SortedFunc(maps.Values(found), func(a, b readerObject) int {
		return cmp.Or(slices.Index(reasonOrder, a.Reason)-slices.Index(reasonOrder, b.Reason),
			cmp.Compare(a.User.ID, b.User.ID))
	}), nil
}

func withGuestsLast(sorted []readerObject) []readerObject {
	guests := slices.IndexFunc(sorted, func(r readerObject) bool { return r.Reason != byLink })
	if guests < 0 {
		return sorted
	}
	return slices.Concat(sorted[guests:], sorted[:guests])
}

var rankNames = map[policy.Rank]string{policy.Moderator: "moderator", policy.Owner: "owner"}

func (s *Service) participantsOf(ctx context.Context, name string) ([]identity.User, error) {
	roster, _, err := s.cfg.Roster(ctx, name)
	users := make([]identity.User, len(roster))
	for i, u := range roster {
		users[i] = identity.User{ID: u.ID, Name: u.Name}
	}
	return users, err
}

// connected lists the readers of whom only their session knows, unless everyone covers them.
func (s *Service) connected(
	ctx context.Context, name, everyone string, inside []identity.User,
) (_ []readerObject, complete bool) {
	if everyone == "guests" {
		return nil, true
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	others := len(s.cfg.Hub.Nodes.Others())
	remote := rpc.CallAll[[]readerObject](ctx, s.cfg.Hub.Nodes, kindBearers, name)
	all := append(slices.Concat(remote...), s.localBearers(name)...)
	for _, u := range s.cfg.Listeners(ctx, name) {
		if account, _ := s.cfg.Account(u.ID); account.Rank == 0 {
			all = append(all, readerObject{User: u, Reason: byToken})
		}
	}
	for _, u := range inside {
		if account, _ := s.cfg.Account(u.ID); everyone == "" || account.Rank == 0 {
			all = append(all, readerObject{User: u, Reason: asPresent, Role: string(s.cfg.RoleOf(name, u.ID))})
		}
	}
	return all, len(remote) >= others && ctx.Err() == nil
}

func (s *Service) localBearers(name string) (all []readerObject) {
	for _, c := range s.cfg.Hub.All() {
		switch who := c.Identify(); {
		case who.Device != "" || len(all) == maxBearers ||
			s.cfg.Access.Check(caller.Viewer{Identity: who, Network: c.Network}, nil, policy.Enter, caller.Target{Room: name}) != nil:
		case who.Guest && who.Grants.Room != name && c.Seat.Room() == name:
			// A moved guest depends on none of this room's grants, and is listed as present.
		case who.Guest:
			all = append(all, readerObject{User: who.User, Reason: byLink, Grant: who.Grants.ID})
		default:
			all = append(all, readerObject{User: who.User, Reason: byToken})
		}
	}
	return all
}

// name fills in the readers' names, and returns those of the users behind them and behind some grants.
func (s *Service) name(ctx context.Context, readers []readerObject, ways []grants.Object) (map[string]string, error) {
	var users, givers []string
	for _, r := range readers {
		users, givers = append(users, r.User.ID), append(givers, r.By)
	}
	for _, g := range ways {
		givers = append(givers, g.By)
	}
	stored, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) (map[string]person.Seen, error) {
		return person.GetAll(ctx, q, slices.Compact(slices.Sorted(slices.Values(append(users, givers...)))))
	})
	for i, r := range readers {
		readers[i].User.Name = cmp.Or(r.User.Name, stored[r.User.ID].Name, r.User.ID)
	}
	names := make(map[string]string)
	for _, user := range givers {
		if p, found := stored[user]; found {
			names[user] = p.Name
		}
	}
	return names, err
}
