package accounts

import (
	"context"
	"errors"
	"net/http"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/service/user/accounts/accountdb"
)

// Length limits, in characters.
const (
	minLogin, maxLogin       = 2, 32
	minPassword, maxPassword = 8, 256
)

// checkLogin validates and normalizes a login.
func checkLogin(s string) (string, error) {
	s = norm.NFC.String(s)
	if n := utf8.RuneCountInString(s); n < minLogin || n > maxLogin {
		return "", wire.Invalid("login has %d characters, must have %d to %d", n, minLogin, maxLogin)
	}
	for _, r := range s {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_' && r != '.' {
			return "", wire.Invalid("login contains %q, only letters, digits and -_. are allowed", r)
		}
	}
	return s, nil
}

func checkPassword(s string) error {
	if n := utf8.RuneCountInString(s); n < minPassword || n > maxPassword {
		return wire.Invalid("password has %d characters, must have %d to %d", n, minPassword, maxPassword)
	}
	return nil
}

// signedInResult is the response to a successful sign-in.
type signedInResult struct {
	// The device token, for `connect` and HTTP requests. Browsers also receive it as a cookie.
	Token   string        `json:"token,omitempty"`
	Account accountObject `json:"account"`
}

type signUpBody struct {
	// 2 to 32 letters, digits, `-`, `_` and `.`.
	Login string `json:"login"`
	// 8 to 256 characters.
	Password string `json:"password"`
	// The display name.
	Name string `json:"name"`
	// An invitation's secret, from the fragment of its URL.
	Link string `json:"link,omitempty"`
	// A guest's resume token. The account keeps the guest's user ID, conversations and rooms.
	Resume string `json:"resume,omitempty"`
}

// signUp creates an account. It responds with 202 and no token if the account needs approval.
func (p *Service) signUp(ctx context.Context, r *request, in signUpBody) (int, any, error) {
	secret, name, link, resume := in.Password, in.Name, in.Link, in.Resume
	login, err := checkLogin(in.Login)
	if err == nil {
		err = checkPassword(secret)
	}
	if err != nil {
		return 0, nil, err
	}
	if err := identity.CheckName(name); err != nil {
		return 0, nil, err
	}
	state, err := p.checkSignUp(ctx, r, link)
	if err != nil {
		return 0, nil, err
	}
	user, err := p.newUserID(ctx, resume)
	if err != nil {
		return 0, nil, err
	}
	hash, err := p.hasher.Hash(ctx, r.quotaKey, secret)
	if err != nil {
		return 0, nil, err
	}
	a, rooms, err := p.store.Create(ctx, accountdb.Account{
		User: user, Login: login, Name: name, Password: hash, Role: accountdb.Member, State: state,
	}, link, time.Now())
	if err != nil {
		return 0, nil, err
	}
	p.onCreated(ctx, r, a, rooms)
	if a.State == accountdb.Waiting {
		return http.StatusAccepted, signedInResult{Account: accountOnWire(a)}, nil
	}
	return p.completeSignIn(ctx, r, a, newDevice(r), http.StatusCreated)
}

// onCreated logs a new account and adds it to its invitation's rooms.
func (p *Service) onCreated(ctx context.Context, r *request, a accountdb.Account, rooms []string) {
	p.auditOwn(r, a, "account.created", map[string]any{"role": a.Role, "state": a.State})
	p.cfg.Hooks.AccountCreated(accountForWebhook(a))
	p.cfg.Log.Info("account created", "login", a.Login, "user", a.User, "role", a.Role, "state", a.State)
	if len(rooms) > 0 && p.cfg.Invited != nil {
		if err := p.cfg.Invited(ctx, identity.User{ID: a.User, Name: a.Name}, rooms); err != nil {
			p.cfg.Log.Warn("failed to add a new account to its invitation's rooms", "user", a.User, "rooms", rooms, "err", err)
		}
	}
}

// checkSignUp applies the sign-up policy and returns the new account's initial state.
func (p *Service) checkSignUp(ctx context.Context, r *request, link string) (accountdb.State, error) {
	registration := p.serverSettings.Load().registration
	if link != "" {
		l, err := p.store.Link(ctx, link, time.Now())
		switch {
		case err != nil:
			return "", err
		case l.Kind == accountdb.ResetLink:
			return "", wire.NotFound("a password reset link cannot be used to sign up")
		case l.Kind == accountdb.InviteLink && registration == registrationClosed:
			return "", wire.Forbidden("sign-up is closed")
		}
		return accountdb.Active, nil
	}
	state := accountdb.Active
	switch registration {
	case registrationOpen:
	case registrationApprove:
		state = accountdb.Waiting
	case registrationClosed:
		return "", wire.Forbidden("sign-up is closed")
	default:
		return "", wire.Forbidden("sign-up requires an invitation")
	}
	if wait := p.signUps.AdmitAmount(time.Now(), r.quotaKey.Network, signUpInterval); wait > 0 {
		return "", wire.RateLimited(wait)
	}
	return state, nil
}

// newUserID returns the ID for a new account: the guest's if a guest is signing up, otherwise a new one.
func (p *Service) newUserID(ctx context.Context, resume string) (string, error) {
	if resume == "" {
		return identity.NewID(), nil
	}
	guest, found := p.cfg.Sessions.Guest(ctx, resume)
	if !found {
		return identity.NewID(), nil // the guest session has ended
	}
	_, err := p.store.ByUser(ctx, guest.ID)
	switch {
	case errors.Is(err, accountdb.ErrNotFound):
		return guest.ID, nil
	case err == nil:
		return identity.NewID(), nil // the guest already has an account
	}
	return "", err
}

// issuedDevice is a new device with its plaintext token.
type issuedDevice struct {
	accountdb.Device

	token string
}

func newDevice(r *request) issuedDevice { return issueDevice(describeDevice(r.UserAgent())) }

func issueDevice(label string) issuedDevice {
	token, now := tokenPrefix+newSecret(), time.Now()
	secret := accountdb.Hash(token)
	return issuedDevice{token: token, Device: accountdb.Device{
		ID: idOf(secret), Secret: secret, Label: label, CreatedAt: now, UsedAt: now,
	}}
}

// completeSignIn stores the device, sets the cookie and returns the response.
func (p *Service) completeSignIn(ctx context.Context, r *request, a accountdb.Account, device issuedDevice, status int) (int, any, error) {
	if a.State != accountdb.Active {
		e := wire.Forbidden("this account is disabled")
		if a.State == accountdb.Waiting {
			e = wire.Forbidden("this account is pending approval")
		}
		e.Data.State = string(a.State)
		return 0, nil, e
	}
	if err := p.addDevice(ctx, a.User, device.Device); err != nil {
		return 0, nil, err
	}
	a.SeenAt = device.UsedAt
	cached := cachedDevice{account: a, secret: device.Secret}
	p.deviceCache.Add(device.ID, cached)
	p.cfg.Sessions.Renew(cached.identity(device.ID))
	p.publishSignIn(ctx, a.User, device.ID)
	p.auditOwn(r, a, "sign_in.succeeded", map[string]any{"device": device.Label})
	setCookie(r, device.token)
	return status, signedInResult{Token: device.token, Account: accountOnWire(a)}, nil
}

type signInBody struct {
	Login    string `json:"login"`
	Password string `json:"password"`
}

// signIn signs in with a login and password.
//
// It takes equally long for unknown logins.
func (p *Service) signIn(ctx context.Context, r *request, in signInBody) (status int, result any, err error) {
	var a accountdb.Account
	defer func() { p.countRejection(r, "password", a.User, err) }()
	secret := in.Password
	login, err := checkLogin(in.Login)
	if err != nil {
		return 0, nil, err
	}
	a, err = p.store.ByLogin(ctx, login)
	if err != nil && !errors.Is(err, accountdb.ErrNotFound) {
		return 0, nil, err
	}
	ok, err := p.verifyPassword(ctx, r.quotaKey, login, secret, a.Password)
	switch {
	case err != nil:
		return 0, nil, err
	case !ok:
		return 0, nil, wire.Unauthorized("incorrect login or password")
	}
	device := newDevice(r)
	device.Password = a.Password
	return p.completeSignIn(ctx, r, a, device, http.StatusOK)
}

// verifyPassword checks a login's password, with backoff after failures.
func (p *Service) verifyPassword(ctx context.Context, quotaKey quota.Key, login, secret, hash string) (bool, error) {
	key := accountdb.LoginKey(login)
	if wait := p.attempts.Begin(time.Now(), key, quotaKey.Network); wait > 0 {
		return false, wire.RateLimited(wait)
	}
	ok, err := p.hasher.Matches(ctx, quotaKey, secret, hash)
	if ok {
		p.attempts.Succeeded(key, quotaKey.Network)
	}
	return ok, err
}

type resetBody struct {
	// The secret of a password reset link.
	Link string `json:"link"`
	// The new password.
	Password string `json:"password"`
}

// reset sets a new password and signs out all of the account's devices.
func (p *Service) reset(ctx context.Context, r *request, in resetBody) (int, any, error) {
	link, secret := in.Link, in.Password
	if err := checkPassword(secret); err != nil {
		return 0, nil, err
	}
	if _, err := p.store.Link(ctx, link, time.Now()); err != nil {
		return 0, nil, err // fail before hashing
	}
	hash, err := p.hasher.Hash(ctx, r.quotaKey, secret)
	if err != nil {
		return 0, nil, err
	}
	a, err := p.store.Reset(ctx, link, hash, time.Now())
	if err != nil {
		return 0, nil, err
	}
	p.cfg.Log.Info("password reset", "login", a.Login, "user", a.User)
	p.auditOwn(r, a, "account.password_reset", nil)
	p.reportUpdate(ctx, a.User)
	device := newDevice(r)
	p.publish(ctx, accountEvent{User: a.User, SignedOut: true, Others: true, Device: device.ID})
	if err := p.recoverManaged(ctx, a.User); err != nil {
		return 0, nil, err
	}
	return p.completeSignIn(ctx, r, a, device, http.StatusOK)
}

type linkBody struct {
	// The link's secret.
	Link string `json:"link"`
}

// invitedResult is an Invited of the protocol: a description of a link that does not redeem it.
type invitedResult struct {
	Kind  accountdb.LinkKind `json:"kind"`
	Rooms []string           `json:"rooms"`
	// Unix time in milliseconds. Absent if the link never expires.
	Expires int64 `json:"expires,omitempty"`
	// The server's name.
	Server string `json:"server"`
	// The login whose password the link resets.
	Login string `json:"login,omitempty"`
}

// describeLink describes an invitation or reset link without redeeming it.
func (p *Service) describeLink(ctx context.Context, _ *request, in linkBody) (int, any, error) {
	l, err := p.store.Link(ctx, in.Link, time.Now())
	if err != nil {
		return 0, nil, err
	}
	return http.StatusOK, invitedResult{l.Kind, append([]string{}, l.Rooms...), caller.Millis(l.Expires), p.serverSettings.Load().name, l.Login}, nil
}

// signOut signs out the requesting device. It succeeds even if the device is not signed in.
func (p *Service) signOut(ctx context.Context, r *request, _ none) (int, any, error) {
	who, err := p.caller(ctx, r)
	switch {
	case errors.Is(err, errUnavailable):
		return 0, nil, err
	case err == nil:
		if err := p.store.RemoveDevice(ctx, who.User.ID, who.Device); err != nil {
			return 0, nil, err
		}
		p.publish(ctx, accountEvent{User: who.User.ID, SignedOut: true, Device: who.Device})
	}
	setCookie(r, "")
	return http.StatusOK, struct{}{}, nil
}
