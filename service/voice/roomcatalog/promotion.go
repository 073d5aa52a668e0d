package roomcatalog

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// maxImported limits the decisions that a room takes over, in one transaction. The newest are kept.
const maxImported = 500

// promotion is what a new persistent room takes over from the ephemeral room of its name, which may be empty.
type promotion struct {
	module.Promotion

	at       time.Time // becomes the persistent room's creation time
	openedAt time.Time // zero if the room is empty
	rules    room.Rules
	carries  []module.Carry
	kept     []importedDecision // the roles of participants
}

// beginPromotion checks that the caller may make a room persistent, and gathers what it has. An occupied room requires
// one of its hosts.
func (r *Editor) beginPromotion(ctx context.Context, request module.Promotion) (p promotion, err error) {
	p.Promotion = request
	if r.cfg.Occupancy.Encrypted(ctx, p.Room) {
		return p, caller.NeedsPlaintext("storing the room")
	}
	occupied := true
	if p.By.Seat.Room() == p.Room {
		p.rules, err = rulesFromInside(p.By)
	} else {
		occupied, err = r.checkFromOutside(ctx, p.By, p.Room)
	}
	if err != nil || !occupied {
		return p, err
	}
	p.openedAt = time.UnixMilli(cmp.Or(r.cfg.Occupancy.CreatedAt(ctx, p.Room), time.Now().UnixMilli()))
	p.carries, err = r.cfg.Modules().Promote(ctx, request)
	return p, err
}

func rulesFromInside(c caller.Caller) (room.Rules, error) {
	if err := c.May(policy.Promote, caller.Target{}); err != nil { // the caller becomes the stored host
		return room.Rules{}, err
	}
	return c.Seat.Rules()
}

func (r *Editor) checkFromOutside(ctx context.Context, c caller.Caller, name string) (occupied bool, _ error) {
	people, _, err := r.cfg.Occupancy.Roster(ctx, name)
	if err == nil && len(people) > 0 && !c.Grants.Admin {
		return true, wire.Forbidden("room is occupied: only a host in it can make it persistent")
	}
	return len(people) > 0, err
}

func (p promotion) isOccupied() bool { return !p.openedAt.IsZero() }

// mayHaveInvitations reports whether invitations can lead into the new room, which an ephemeral one does not store.
func (p promotion) mayHaveInvitations() bool {
	opensToStartupLink := p.Room == room.DefaultName && p.Enter == EnterMembers
	return opensToStartupLink || p.isOccupied() && (p.KeepLinks || p.Enter == EnterLink)
}

// roomWith returns the room to store.
func (p promotion) roomWith(s roomdb.Settings) roomdb.Room {
	s.Quality = cmp.Or(s.Quality, p.rules.Quality)
	s.Language = cmp.Or(s.Language, p.rules.Speech.Language)
	s.Vocabulary = cmp.Or(s.Vocabulary, p.rules.Speech.Vocabulary)
	made := roomdb.Room{
		Settings:   s,
		Name:       p.Room,
		CreatedAt:  p.at,
		Locked:     p.rules.Locked,
		LockedAt:   p.rules.LockedAt,
		Inviting:   p.rules.Inviting,
		InvitingAt: p.rules.InvitingAt,
	}
	if p.KeepLinks {
		made.LinksSince = p.openedAt
	}
	return made
}

// importedDecision is a decision from when the room was ephemeral.
type importedDecision struct {
	roomdb.RoleOverride

	Person person.Person

	wasHost bool
}

// decisions returns those that still matter once the room is empty.
func (p promotion) decisions() (found []importedDecision) {
	for _, d := range p.rules.Decisions {
		override := roomdb.RoleOverride{At: d.Time, Network: p.rules.OriginWith(d), Rank: d.Rank, VisitOnly: true}
		switch {
		case d.User == "":
			continue
		case d.State == room.StateBanned:
			override.Role = roleBanned
		case d.State == room.StateListenOnly:
			override.Role = roleListener
		case d.Deposed && p.KeepLinks: // or else their links would work again
			override.Role, override.Network = roleSpeaker, ""
		default:
			continue
		}
		found = append(found, importedDecision{RoleOverride: override, Person: person.Person{ID: d.User}})
	}
	return found[max(0, len(found)-maxImported):]
}

// rolesToKeep returns the roles that the room's participants need in order to stay. Only accounts remain hosts.
func (r *Editor) rolesToKeep(p promotion) (kept []importedDecision) {
	for _, one := range p.By.Seat.Participants() {
		account, _ := r.cfg.Account(one.User)
		isGuest := account.Rank == 0 && identity.IsGuestID(one.User)
		isHost := one.Role == room.Host
		staysHost := isHost && account.Rank != 0
		isKeptOut := p.Enter == EnterInvited || p.Enter == EnterMembers && isGuest
		needsNoRole := one.User == p.By.User.ID || account.Rank >= policy.Moderator || identity.IsGatewayID(one.User)
		followsInvitation := isGuest && p.KeepLinks && r.cfg.InvitedGuestsOnly
		if needsNoRole || !staysHost && !isKeptOut || followsInvitation && !isHost {
			continue
		}
		last := r.cfg.Moderation.DecisionAbout(p.Room, one.User)
		override := roomdb.RoleOverride{Role: string(one.Role), At: later(p.at, last.Time), Rank: last.Rank}
		if last.Deposed { // see isDemotion
			override.At = override.At.Add(time.Millisecond)
		}
		override.VisitOnly = followsInvitation
		if isHost && !staysHost {
			override.Role = roleSpeaker
		}
		who := person.Person{ID: one.User, Name: one.Name, Guest: isGuest}
		kept = append(kept, importedDecision{RoleOverride: override, Person: who, wasHost: isHost})
	}
	return kept[:min(len(kept), maxImported)]
}

// isDemotion reports whether a stored role ends the links that its user has created as a host of the ephemeral room. A
// speaker's role from the moment of the promotion does not, since it only lets them stay.
func (e *entry) isDemotion(d roomdb.Decision) bool {
	wasKept := d.Role == roleSpeaker && d.At.Equal(e.CreatedAt)
	return d.Role != roleHost && !wasKept
}
