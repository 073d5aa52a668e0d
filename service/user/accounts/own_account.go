package accounts

import (
	"context"
	"errors"
	"time"
	"unicode"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/service/user/accounts/accountdb"
)

// Methods returns the account RPC methods.
func (p *Service) Methods() []caller.Method {
	return []caller.Method{
		caller.Serve[ownResult]("account", p.own, wire.UsesDatabase),
		caller.Serve[accountResult]("change_account", p.changeOwn, wire.UsesDatabase),
		caller.Serve[newPasskeyResult]("add_passkey", p.addPasskey, wire.UsesDatabase),
		caller.Serve[passkeysResult]("remove_passkey", p.removePasskey, wire.UsesDatabase),
		caller.Serve[identitiesResult]("remove_identity", p.removeIdentity, wire.UsesDatabase),
		caller.Serve[devicesResult]("sign_out_device", p.signOutDevice, wire.UsesDatabase),
		caller.Serve[struct{}]("delete_account", p.deleteOwn, wire.UsesDatabase),
		caller.Serve[peopleResult]("people", p.people, wire.UsesDatabase),

		caller.Serve[accountsResult]("accounts", p.list, wire.UsesDatabase),
		caller.Serve[accountResult]("change_person", p.changePerson, wire.UsesDatabase),
		caller.Serve[newLinkResult]("make_link", p.createLink, wire.UsesDatabase),
		caller.Serve[linksResult]("links", p.links, wire.UsesDatabase),
		caller.Serve[linksResult]("remove_link", p.removeLink, wire.UsesDatabase),
		caller.Serve[homeResult]("change_server", p.changeServer, wire.UsesDatabase),
	}
}

// continuation wraps the part of a method that blocks on the database, and maps its errors to protocol errors.
func (p *Service) continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation {
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		result, err := f(ctx)
		return result, p.toProtocolError(err)
	}
}

// requireAccount rejects callers without an account.
func requireAccount(who identity.Identity) error {
	if who.Device == "" {
		return wire.Forbidden("requires an account")
	}
	return nil
}

var errBot = wire.Forbidden("not available for bot accounts")

// requireHuman rejects bots and callers without an account.
func requireHuman(who identity.Identity) error {
	if who.Bot {
		return errBot
	}
	return requireAccount(who)
}

type accountResult struct {
	Account accountObject `json:"account"`
}

// ownResult is an OwnAccount of the protocol: the caller's account with its devices and credentials.
type ownResult struct {
	accountResult

	Devices    []deviceObject   `json:"devices"`
	Passkeys   []passkeyObject  `json:"passkeys"`
	Identities []identityObject `json:"identities"`
	// The account has no password. `current` is not required for 10 minutes after signing in.
	Passwordless bool `json:"passwordless,omitempty"`
}

// own returns the caller's account.
func (p *Service) own(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	if err := requireAccount(c.Identity); err != nil {
		return nil, err
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		a, err := p.store.ByUser(ctx, c.User.ID)
		if err != nil {
			return nil, err
		}
		devices, err := p.store.Devices(ctx, c.User.ID, time.Now())
		if err != nil {
			return nil, err
		}
		keys, err := p.store.Passkeys(ctx, c.User.ID)
		if err != nil {
			return nil, err
		}
		identities, err := p.store.Identities(ctx, c.User.ID)
		return ownResult{
			accountResult{accountOnWire(a)}, devicesOnWire(devices, c.Device), passkeysOnWire(keys), identitiesOnWire(identities), a.Password == "",
		}, err
	}), nil
}

const (
	maxAbout = 200 // characters
	maxHue   = 359
)

func checkAbout(s string) error {
	if n := utf8.RuneCountInString(s); n > maxAbout {
		return wire.Invalid("about has %d characters, the maximum is %d", n, maxAbout)
	}
	for _, r := range s {
		if unicode.IsControl(r) {
			return wire.Invalid("about contains the control character %U", r)
		}
	}
	return nil
}

// profileParams are a Profile of the protocol: changes to the caller's account. Omitted fields are unchanged.
type profileParams struct {
	Name  *string `json:"name,omitempty"`
	About *string `json:"about,omitempty"`
	// 0 to 359.
	Hue      *int    `json:"hue,omitempty"`
	Login    *string `json:"login,omitempty"`
	Password *string `json:"password,omitempty"`
	// The current password, if the account has one. Required to change `login` or `password`.
	Current *string `json:"current,omitempty"`
}

// changes validates the params. The returned password is not yet hashed.
func (in profileParams) changes() (accountdb.Changes, error) {
	c := accountdb.Changes{Name: in.Name, About: in.About, Hue: in.Hue, Login: in.Login, Password: in.Password}
	if c.Name != nil {
		if err := identity.CheckName(*c.Name); err != nil {
			return c, err
		}
	}
	if c.About != nil {
		if err := checkAbout(*c.About); err != nil {
			return c, err
		}
	}
	if c.Hue != nil && (*c.Hue < 0 || *c.Hue > maxHue) {
		return c, wire.Invalid("hue is %d, must be between 0 and %d", *c.Hue, maxHue)
	}
	if c.Password != nil {
		if err := checkPassword(*c.Password); err != nil {
			return c, err
		}
	}
	if c.Login != nil {
		login, err := checkLogin(*c.Login)
		c.Login = &login
		return c, err
	}
	return c, nil
}

// changeOwn updates the caller's account. A new password signs out all other devices. A new name appears immediately in
// rooms.
func (p *Service) changeOwn(ctx context.Context, c caller.Caller, in profileParams) (caller.Continuation, error) {
	if err := requireAccount(c.Identity); err != nil {
		return nil, err
	}
	changes, err := in.changes()
	if err != nil {
		return nil, err
	}
	sensitive := changes.Login != nil || changes.Password != nil
	if sensitive && c.Bot {
		return nil, errBot
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		if sensitive {
			verified, err := p.reauthenticate(ctx, c, in.Current)
			if err != nil {
				return nil, err
			}
			changes.VerifiedHash = &verified
		}
		if changes.Password != nil {
			hash, err := p.hasher.Hash(ctx, c.QuotaKey, *changes.Password)
			if err != nil {
				return nil, err
			}
			changes.Password = &hash
		}
		a, err := p.store.Change(ctx, c.User.ID, changes)
		if errors.Is(err, accountdb.ErrPasswordChanged) {
			return nil, errWrongPassword
		}
		if err != nil {
			return nil, err
		}
		if changes.Password != nil {
			if err := p.signOutOthers(ctx, c.User.ID, c.Device); err != nil {
				return nil, err
			}
		}
		p.publish(ctx, accountEvent{User: c.User.ID})
		return accountResult{accountOnWire(a)}, nil
	}), nil
}

var errWrongPassword = wire.Forbidden("current password is incorrect")

// reauthenticate verifies the caller's password and returns its hash. An account without a password must have signed in
// recently.
func (p *Service) reauthenticate(ctx context.Context, c caller.Caller, current *string) (hash string, err error) {
	a, err := p.store.ByUser(ctx, c.User.ID)
	switch {
	case err != nil:
		return "", err
	case a.Password == "":
		return "", p.requireRecentSignIn(ctx, c)
	case current == nil:
		return "", wire.Forbidden("changing the login or password requires the current password")
	}
	// Omit the user ID to share one quota with sign-ins from this address.
	ok, err := p.verifyPassword(ctx, quota.Key{Network: c.QuotaKey.Network}, a.Login, *current, a.Password)
	if err == nil && !ok {
		return "", errWrongPassword
	}
	return a.Password, err
}

// signOutOthers signs out all of a user's devices except one, or all if except is empty.
func (p *Service) signOutOthers(ctx context.Context, user, except string) error {
	if err := p.store.RemoveOtherDevices(ctx, user, except); err != nil {
		return err
	}
	p.publish(ctx, accountEvent{User: user, SignedOut: true, Others: true, Device: except})
	return nil
}

type removePasskeyParams struct {
	// The passkey ID.
	Passkey string `json:"passkey"`
}

// removePasskey removes a passkey from the caller's account.
func (p *Service) removePasskey(ctx context.Context, c caller.Caller, in removePasskeyParams) (caller.Continuation, error) {
	if err := requireAccount(c.Identity); err != nil {
		return nil, err
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		if err := p.store.RemovePasskey(ctx, c.User.ID, in.Passkey); err != nil {
			return nil, err
		}
		return p.listPasskeys(ctx, c.User.ID)
	}), nil
}

type signOutParams struct {
	// The device ID.
	Device string `json:"device"`
}

type devicesResult struct {
	Devices []deviceObject `json:"devices"`
}

// signOutDevice signs out one of the caller's devices, which may be the current one.
func (p *Service) signOutDevice(ctx context.Context, c caller.Caller, in signOutParams) (caller.Continuation, error) {
	device := in.Device
	if err := requireAccount(c.Identity); err != nil {
		return nil, err
	}
	return p.respondBeforeSignOut(c.Identity, p.continuation(ctx, func(ctx context.Context) (any, error) {
		if err := p.store.RemoveDevice(ctx, c.User.ID, device); err != nil {
			return nil, err
		}
		signOut := func() { p.publish(ctx, accountEvent{User: c.User.ID, SignedOut: true, Device: device}) }
		if device != c.Device {
			signOut()
		}
		devices, err := p.store.Devices(ctx, c.User.ID, time.Now())
		if err != nil {
			return nil, err
		}
		result := devicesResult{devicesOnWire(devices, c.Device)}
		if device == c.Device {
			return caller.Last{Result: result, Then: signOut}, nil
		}
		return result, nil
	})), nil
}

type deleteParams struct {
	// The password, or an empty string if the account has none.
	Current string `json:"current"`
}

// deleteOwn deletes the caller's account with its messages, reactions, roles and images. Conversations keep their
// sequence numbers.
func (p *Service) deleteOwn(ctx context.Context, c caller.Caller, in deleteParams) (caller.Continuation, error) {
	if err := requireHuman(c.Identity); err != nil {
		return nil, err
	}
	return p.respondBeforeSignOut(c.Identity, p.continuation(ctx, func(ctx context.Context) (any, error) {
		if _, err := p.reauthenticate(ctx, c, &in.Current); err != nil {
			return nil, err
		}
		if err := p.store.CheckDeletable(ctx, c.User.ID); err != nil {
			return nil, err // before anything is erased
		}
		// Keep other devices from writing data that the erasure would miss.
		if err := p.signOutOthers(ctx, c.User.ID, c.Device); err != nil {
			return nil, err
		}
		for _, b := range p.cfg.UserData {
			if err := b.Erase(ctx, c.User.ID); err != nil {
				return nil, err
			}
		}
		if err := p.store.Delete(ctx, c.User.ID); err != nil {
			return nil, err
		}
		p.cfg.Log.Info("account deleted by its user", "user", c.User.ID)
		p.cfg.Hooks.AccountDeleted(c.User.ID)
		return caller.Last{Result: struct{}{}, Then: func() {
			p.publish(ctx, accountEvent{User: c.User.ID, SignedOut: true, Others: true})
		}}, nil
	})), nil
}
