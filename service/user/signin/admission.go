package signin

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"hubbub/api/access"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// The per-network limits for sign-ups. That for links admits a school class, or a lecture, behind one address.
const (
	signUpInterval  = 5 * time.Minute
	signUpBurst     = 12
	linkSignUpBurst = 100
)

// roomBanHold is how long a ban from a room holds the sign-ups from its address. It is far shorter than the ban, because
// any host can impose one, and a whole school may share the address.
const roomBanHold = 7 * 24 * time.Hour

// Applicant is what speaks for or against a user who asks for an account.
type Applicant struct {
	Link string // the secret of a sign-up link
	// Vouched means that an identity provider may create their account, whatever the sign-up policy says.
	Vouched bool
	// Held means that they were under moderation with an earlier account.
	Held bool
}

// Admission allows [Service.Create] to store an account. Only [Service.Admit] issues one.
type Admission struct {
	state accountdb.State
	link  string
	rooms []string // those of the link that still admit its users
	// suspected means that the applicant could be a user who is under moderation.
	suspected bool
}

// Admit is the one check for every way in which users get themselves an account. It applies the sign-up policy, the
// sign-up limits, address bans and the pause of newcomers. Its error is a protocol error, or the database's.
func (s *Service) Admit(ctx context.Context, r *accounthttp.Request, who Applicant) (Admission, error) {
	settings := s.cfg.Accounts.Settings()
	var limit *quota.NetworkLimiter
	var rooms []string
	suspected := who.Held || s.mayEvade(quota.Network(r.Address), settings.Newcomers)
	held := suspected || settings.Newcomers.PausedAfter != 0
	switch {
	case who.Link != "":
		l, err := s.findLink(ctx, who.Link)
		switch rooms = l.Rooms; {
		case err != nil:
			return Admission{}, err
		case l.Kind == accountdb.ResetLink:
			return Admission{}, wire.NotFound("a password reset link cannot be used to sign up")
		case l.Kind == accountdb.OwnerLink: // nobody could approve the first owner
			held = false
		case settings.Registration == accounts.RegistrationClosed:
			return Admission{}, wire.Forbidden("sign-up is closed")
		case l.Uses == nil: // otherwise its creator has chosen the limit
			limit = s.linkSignUps
		}
	case who.Vouched:
	case settings.Registration == accounts.RegistrationOpen:
		limit = s.signUps
	case settings.Registration == accounts.RegistrationApprove:
		limit, held = s.signUps, true
	case settings.Registration == accounts.RegistrationClosed:
		return Admission{}, wire.Forbidden("sign-up is closed")
	default:
		return Admission{}, wire.Forbidden("sign-up requires an invitation")
	}
	if limit != nil {
		if wait := limit.Admit(time.Now(), r.QuotaKey.Network); wait > 0 {
			return Admission{}, wire.RateLimited(wait)
		}
	}
	if held {
		return Admission{accountdb.Waiting, who.Link, rooms, suspected}, nil
	}
	return Admission{accountdb.Active, who.Link, rooms, false}, nil
}

// mayEvade reports whether a new account from a network could belong to a user who is under moderation.
func (s *Service) mayEvade(network netip.Prefix, newcomers access.Newcomers) bool {
	return s.cfg.IsAddressBanned(network) || newcomers.Limited &&
		(s.cfg.IsAddressTimedOut(network) || s.cfg.HasRoomBanSince(network, time.Now().Add(-roomBanHold)))
}

// Create stores and reports an admitted account, with its identity at a provider if by is not nil. It fails like
// [accountdb.Store.CreateWithIdentity], and can then be called again.
func (s *Service) Create(
	ctx context.Context, r *accounthttp.Request, admission Admission, a accountdb.Account, by *accountdb.Identity,
) (_ accountdb.Account, err error) {
	var rooms []string
	switch a.State = admission.state; {
	case a.State == "":
		return a, errors.New("the account was not admitted")
	case by == nil:
		a, rooms, err = s.store.Create(ctx, a, admission.link, time.Now())
	default: // equal timestamps mark the account as managed
		a, rooms, err = s.store.CreateWithIdentity(ctx, a, *by, admission.link, by.CreatedAt)
	}
	if err != nil {
		return a, err
	}
	if admission.suspected { // a restriction that every moderator can lift, and that approval clears
		if _, err := s.store.Change(ctx, a.User, accountdb.Changes{RestrictedBy: new(policy.RoomHost)}); err != nil {
			s.cfg.Log.Warn("failed to mark a new account as possible ban evasion", "user", a.User, "err", err)
		}
	}
	details := map[string]any{"role": a.Role, "state": a.State}
	if a.Invite.ID != "" {
		details["invite"] = a.Invite.ID
		s.cfg.Grants.Use(grants.Grant{Kind: grants.SignUpLink, ID: a.Invite.ID},
			identity.Identity{User: identity.User{ID: a.User, Name: a.Name}})
	}
	s.auditOwn(r, a, "account.created", details)
	s.cfg.NoteAddress(identity.User{ID: a.User, Name: a.Name}, quota.Network(r.Address))
	s.cfg.Created(a)
	s.cfg.Log.Info("account created", "login", a.Login, "user", a.User, "role", a.Role, "state", a.State)
	rooms = slices.DeleteFunc(rooms, func(name string) bool { return !slices.Contains(admission.rooms, name) })
	if len(rooms) > 0 && s.cfg.Invited != nil {
		if err := s.cfg.Invited(ctx, identity.User{ID: a.User, Name: a.Name}, rooms); err != nil {
			s.cfg.Log.Warn("failed to add a new account to its invitation's rooms", "user", a.User, "rooms", rooms,
				"err", err)
		}
	}
	if identity.IsGuestID(a.User) { // before their session becomes the account's
		if err := s.cfg.KeepInvitations(ctx, identity.User{ID: a.User, Name: a.Name}); err != nil {
			s.cfg.Log.Warn("failed to give a new account the rooms that it had as a guest", "user", a.User, "err", err)
		}
	}
	if a.State == accountdb.Waiting { // no sign-in follows, through which the nodes would learn of it
		s.cfg.Accounts.Publish(ctx, accounts.Event{User: a.User, Check: true})
	}
	return a, nil
}
