package sso

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/signin"
	"hubbub/service/user/sso/oidc"
)

func subjectOf(s oidc.Subject) accountdb.OIDCSubject { return accountdb.OIDCSubject(s) }

// outcomeOf maps an error to an outcome, or returns success for nil.
func (s *Service) outcomeOf(err error, success outcome) (outcome, error) {
	protoErr, _ := errors.AsType[*wire.Error](s.cfg.Accounts.ProtocolError(err))
	switch {
	case err == nil:
		return success, nil
	case errors.Is(err, accountdb.ErrIdentityTaken):
		return outcomeIdentityTaken, err
	case errors.Is(err, oidc.ErrUnavailable):
		return outcomeProviderUnavailable, err
	case protoErr == nil:
		return outcomeFailed, err
	case protoErr.Data.State != "":
		return outcome(protoErr.Data.State), err // pending or disabled
	case protoErr.Code == http.StatusForbidden || protoErr.Code == http.StatusNotFound:
		return outcomeUninvited, err
	case protoErr.Code == http.StatusUnauthorized:
		return outcomeExpired, err
	}
	return outcomeUnavailable, err
}

// errNoProfile keeps an account or identity from being created with a placeholder name.
var errNoProfile = fmt.Errorf("%w: UserInfo failed, and the ID token lacks the user's name", oidc.ErrUnavailable)

// signInOIDC signs in a user authenticated by the provider, creating the account on first sign-in.
func (s *Service) signInOIDC(ctx context.Context, r *accounthttp.Request, e oidcState, who oidc.User) (outcome, error) {
	role, admitted := roleOf(s.provider.Roles, accountdb.Member, who.RoleValues)
	if !admitted {
		return outcomeNotMember, fmt.Errorf("%s of %q has none of the values of --oidc-member: %q",
			s.provider.Roles.Claim, who.Login, who.RoleValues)
	}
	a, by, err := s.store.ByIdentity(ctx, subjectOf(who.Subject))
	if errors.Is(err, accountdb.ErrNotFound) {
		a, by, err = s.provision(ctx, r, e, who, role)
		if errors.Is(err, accountdb.ErrIdentityTaken) { // a concurrent sign-in created it
			a, by, err = s.store.ByIdentity(ctx, subjectOf(who.Subject))
		}
	}
	if errors.Is(err, accountdb.ErrLoginTaken) {
		return outcomeLoginTaken, err
	}
	if err == nil {
		a, err = s.syncProfile(ctx, a, &by, who)
	}
	if err == nil && !who.RolesUnknown {
		err = s.cfg.SyncGroups(ctx, a.User, who.RoleValues)
	}
	if err == nil {
		err = s.saveSession(ctx, by.ID, who)
	}
	if err == nil {
		device := r.NewDevice()
		device.OIDC = subjectOf(who.Subject)
		_, err = s.cfg.SignIn.Complete(ctx, r, a, device)
	}
	if err != nil {
		return s.outcomeOf(err, outcomeSignedIn)
	}
	quotaKey := r.QuotaKey
	quotaKey.User = a.User
	s.cfg.Tasks.Go(func() { s.syncAvatar(context.WithoutCancel(ctx), quotaKey, a, by, who.Picture) })
	return outcomeSignedIn, nil
}

// provision creates an account for a provider's user. It returns ErrLoginTaken if an existing account may be theirs.
func (s *Service) provision(
	ctx context.Context, r *accounthttp.Request, e oidcState, who oidc.User, role accountdb.Role,
) (a accountdb.Account, by accountdb.Identity, err error) {
	if who.ProfileUnknown {
		return a, by, errNoProfile
	}
	admission, err := s.cfg.SignIn.Admit(ctx, r,
		signin.Applicant{Link: e.Link, Vouched: s.provider.SignUp, Held: s.isHeld(subjectOf(who.Subject))})
	if err != nil {
		return a, by, err
	}
	login := loginFrom(who.Login, who.Name)
	if !e.Another {
		if err := s.checkLoginConflict(ctx, login); err != nil {
			return a, by, err
		}
	}
	user := identity.NewID()
	if e.Guest != "" {
		has, err := s.cfg.Accounts.HasAccount(ctx, e.Guest)
		if err != nil {
			return a, by, err
		}
		if !has {
			user = e.Guest
		}
	}
	by = identityOf(who)
	for n := 1; ; n++ {
		a, err = s.cfg.SignIn.Create(ctx, r, admission,
			accountdb.Account{User: user, Login: loginCandidate(login, n), Name: by.Name, Role: role}, &by)
		if !errors.Is(err, accountdb.ErrLoginTaken) || n == maxLoginCandidates {
			return a, by, err
		}
	}
}

// maxLoginCandidates limits the attempts to find a free login. Later ones use a random suffix.
const maxLoginCandidates = 20

// loginCandidate returns the nth variant of a login.
func loginCandidate(login string, n int) string {
	switch {
	case n == 1:
		return login
	case n > maxLoginCandidates/2:
		return truncate(login, accounts.MaxLogin-6) + "-" + identity.NewID()[:5]
	}
	return truncate(login, accounts.MaxLogin-2) + strconv.Itoa(n)
}

func truncate(s string, limit int) string { return string([]rune(s)[:min(limit, len([]rune(s)))]) }

// loginFrom derives a valid login from the provider's names.
func loginFrom(names ...string) string {
	for _, name := range names {
		name, _, _ = strings.Cut(name, "@")
		var login strings.Builder
		for _, r := range strings.ToLower(norm.NFC.String(strings.Join(strings.Fields(name), "."))) {
			if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("-_.", r) {
				login.WriteRune(r)
			}
		}
		if created, err := accounts.CheckLogin(
			truncate(strings.Trim(login.String(), "-_."), accounts.MaxLogin),
		); err == nil {
			return created
		}
	}
	return "somebody"
}

// checkLoginConflict returns ErrLoginTaken if the login belongs to a local account with no identity, which may be the
// same person's.
func (s *Service) checkLoginConflict(ctx context.Context, login string) error {
	a, err := s.store.ByLogin(ctx, login)
	if errors.Is(err, accountdb.ErrNotFound) {
		return nil
	}
	if err != nil || a.IsBot() {
		return err
	}
	by, err := s.store.Identities(ctx, a.User)
	if err == nil && len(by) == 0 {
		return accountdb.ErrLoginTaken
	}
	return err
}

// identityOf converts a provider's user to a stored identity.
func identityOf(who oidc.User) accountdb.Identity {
	now := time.Now()
	name := nameFrom(who.Name, who.Login)
	label := accounts.CleanLabel(who.Login)
	if label == "" {
		label = name
	}
	return accountdb.Identity{
		ID:          identity.NewID(),
		OIDCSubject: subjectOf(who.Subject),
		Label:       label,
		Name:        name,
		CreatedAt:   now,
		UsedAt:      now,
	}
}

// nameFrom returns the first valid display name.
func nameFrom(names ...string) string {
	for _, name := range names {
		if name = identity.CleanName(strings.TrimSpace(name)); name != "" {
			return name
		}
	}
	return "Somebody"
}

// roleOf maps the role claim's values to a role, and reports whether the user is admitted. Roles without a mapping are
// managed locally.
func roleOf(by oidc.Roles, current accountdb.Role, has []string) (role accountdb.Role, admitted bool) {
	is := func(values []string) bool {
		return slices.ContainsFunc(values, func(value string) bool { return slices.Contains(has, value) })
	}
	role = accountdb.Member
	switch {
	case is(by.Owners) || current == accountdb.Owner && len(by.Owners) == 0:
		role = accountdb.Owner
	case is(by.Moderators) || current == accountdb.Moderator && len(by.Moderators) == 0:
		role = accountdb.Moderator
	}
	return role, len(by.Members) == 0 || is(by.Members) || is(by.Moderators) || is(by.Owners)
}

// syncProfile applies the provider's current role and name. Unknown claims change nothing, and a locally chosen name is
// kept.
func (s *Service) syncProfile(
	ctx context.Context, a accountdb.Account, by *accountdb.Identity, who oidc.User,
) (accountdb.Account, error) {
	var changes accountdb.Changes
	if role, _ := roleOf(s.provider.Roles, a.Role, who.RoleValues); role != a.Role && !who.RolesUnknown {
		changes.Role = &role
	}
	latest := identityOf(who)
	if !who.ProfileUnknown && (who.Name != "" || who.Login != "") {
		if a.Name == by.Name && latest.Name != a.Name {
			changes.Name = &latest.Name
		}
		by.Label, by.Name = latest.Label, latest.Name
	}
	by.UsedAt = latest.UsedAt
	a, err := s.applyChanges(ctx, a, changes)
	if err != nil {
		return a, err
	}
	return a, s.store.TouchIdentity(ctx, *by)
}

// applyChanges stores what the provider has changed and publishes it. The last owner keeps the role.
func (s *Service) applyChanges(
	ctx context.Context, a accountdb.Account, changes accountdb.Changes,
) (accountdb.Account, error) {
	if changes == (accountdb.Changes{}) {
		return a, nil
	}
	changed, err := s.store.Change(ctx, a.User, changes)
	if errors.Is(err, accountdb.ErrLastOwner) {
		s.cfg.Log.Warn("provider revoked the last owner's role, keeping it", "user", a.User)
		changes.Role = nil
		return s.applyChanges(ctx, a, changes)
	}
	if err != nil {
		return a, err
	}
	if changed.Role != a.Role {
		s.cfg.Log.Info("role changed by the provider", "user", a.User, "from", a.Role, "to", changed.Role)
		s.cfg.Audit(
			auditdb.Event{
				Class:   auditdb.Admin,
				Action:  "account.changed",
				Target:  a.User,
				Details: map[string]any{"role": changed.Role, "via": "oidc"},
			},
		)
	}
	s.cfg.Accounts.Publish(ctx, accounts.Event{User: a.User})
	return changed, nil
}
