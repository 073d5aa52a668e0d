package accounts

import (
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// The name, avatar, color or `about` of a user that this connection requested has changed.
const noticePerson wire.Notice[personEvent] = "person"

// Notifications returns the notifications that this package sends.
func Notifications() []wire.NotificationSpec { return []wire.NotificationSpec{noticePerson.Spec()} }

type personEvent struct {
	Person personObject `json:"person"`
}

// personObject is a Person of the protocol: a user, with or without an account.
type personObject struct {
	// The user ID.
	ID   string `json:"id"`
	Name string `json:"name"`
	// False for guests and access token users.
	Account bool           `json:"account"`
	Role    accountdb.Role `json:"role,omitempty"`
	// A short bio.
	About string `json:"about,omitempty"`
	// The user's color, as an OKLCH hue from 0 to 359.
	Hue *int `json:"hue,omitempty"`
	// The avatar's path on the server. It changes with the image.
	Picture string `json:"picture,omitempty"`
	// Whether the account is a bot.
	Bot bool `json:"bot,omitempty"`
}

// accountObject is an Account of the protocol: a user who can sign in.
type accountObject struct {
	personObject

	Login string `json:"login"`
	// Unix time in milliseconds.
	CreatedAt int64           `json:"createdAt"`
	State     accountdb.State `json:"state"`
	// When the account was last used, as Unix time in milliseconds.
	SeenAt int64 `json:"seenAt,omitempty"`
}

// avatarPath is the URL prefix of avatars.
const avatarPath = "/v1/pictures/"

func personOnWire(a accountdb.Account) personObject {
	o := personObject{ID: a.User, Name: a.Name, Account: true, Role: a.Role, About: a.About, Hue: a.Hue, Bot: a.IsBot()}
	if a.Avatar != "" {
		o.Picture = avatarPath + a.Avatar
	}
	return o
}

func accountOnWire(a accountdb.Account) accountObject {
	return accountObject{
		personObject: personOnWire(a), Login: a.Login, CreatedAt: a.CreatedAt.UnixMilli(), State: a.State, SeenAt: caller.Millis(a.SeenAt),
	}
}

// deviceObject is a Device of the protocol: a browser or client where an account is signed in.
type deviceObject struct {
	ID string `json:"id"`
	// The browser and operating system.
	Label string `json:"label"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds.
	UsedAt int64 `json:"usedAt"`
	// Whether this is the requesting device.
	Current bool `json:"current"`
}

func devicesOnWire(devices []accountdb.Device, current string) []deviceObject {
	all := make([]deviceObject, len(devices))
	for i, d := range devices {
		all[i] = deviceObject{d.ID, d.Label, d.CreatedAt.UnixMilli(), d.UsedAt.UnixMilli(), d.ID == current}
	}
	return all
}

// passkeyObject is a Passkey of the protocol: a WebAuthn credential for passwordless sign-in.
type passkeyObject struct {
	ID string `json:"id"`
	// The name that the user gave it.
	Label string `json:"label"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds. Absent if never used.
	UsedAt int64 `json:"usedAt,omitempty"`
}

func passkeysOnWire(keys []accountdb.Passkey) []passkeyObject {
	all := make([]passkeyObject, len(keys))
	for i, k := range keys {
		all[i] = passkeyObject{k.ID, k.Label, k.CreatedAt.UnixMilli(), caller.Millis(k.UsedAt)}
	}
	return all
}

// linkObject is a Link of the protocol: a first-owner, invitation or password reset link.
type linkObject struct {
	ID   string             `json:"id"`
	Kind accountdb.LinkKind `json:"kind"`
	// The account that it resets.
	User string `json:"user,omitempty"`
	// Rooms that it also grants access to.
	Rooms []string `json:"rooms"`
	// The remaining uses. Absent if unlimited.
	Uses *int `json:"uses,omitempty"`
	// Unix time in milliseconds. Absent if the link never expires.
	Expires int64 `json:"expires,omitempty"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
}

func linksOnWire(links []accountdb.Link) []linkObject {
	all := make([]linkObject, len(links))
	for i, l := range links {
		all[i] = linkObject{l.ID, l.Kind, l.User, append([]string{}, l.Rooms...), l.Uses, caller.Millis(l.Expires), l.CreatedAt.UnixMilli()}
	}
	return all
}

// Home is the server information that a client receives when it connects.
type Home struct {
	// The server's name. Empty until an owner sets it.
	Name string `json:"name"`
	// The sign-up policy.
	Registration string `json:"registration" enum:"invite,approve,open,closed"`
	// Whether data persists across restarts.
	Lasting bool `json:"lasting"`
	// Whether passkey sign-in is available.
	Passkeys bool `json:"passkeys"`
	// Whether guests can join without an account or invitation.
	Guests bool `json:"guests"`
	// Whether the `translate` method is available.
	Translates bool `json:"translates,omitempty"`
	// Whether messages with a URL get a `link` preview a few seconds later.
	Previews bool `json:"previews,omitempty"`
	// The single sign-on provider, if any.
	Provider *providerObject `json:"provider,omitempty"`
	// The signed-in account. Absent for guests.
	Account *accountObject `json:"account,omitempty"`
	// Absent if uploads are disabled.
	Files *filesObject `json:"files,omitempty"`
}

// providerObject is a Provider of the protocol: an OpenID Connect provider, such as Keycloak or
// Google.
type providerObject struct {
	// The display name.
	Name string `json:"name"`
	// The issuer URL.
	Issuer string `json:"issuer"`
	// The provider was unavailable at the last check. It may have recovered since.
	Away bool `json:"away,omitempty"`
}

// filesObject is a FileLimits of the protocol: the limits on uploads and recordings.
type filesObject struct {
	// The maximum file size in bytes.
	Most int64 `json:"most"`
	// The maximum duration of a room recording in milliseconds. Absent if recording is disabled.
	Recording int64 `json:"recording,omitempty"`
}

// homeTimeout limits the lookup of an uncached account. On failure, Home falls back to the session's identity.
const homeTimeout = 500 * time.Millisecond

// Home returns the server information for a caller. origin is empty for non-browser clients.
func (p *Service) Home(ctx context.Context, who identity.Identity, origin string) *Home {
	server := p.serverSettings.Load()
	home := &Home{
		Name: server.name, Registration: server.registration, Lasting: p.cfg.DB.Persistent(), Passkeys: p.passkeys.relyingParty(origin) != nil,
		Guests: p.cfg.Guests, Translates: p.cfg.Translation, Previews: p.cfg.LinkPreviews,
	}
	if maxSize := p.cfg.MaxFileSize(); maxSize > 0 {
		home.Files = &filesObject{Most: maxSize, Recording: p.cfg.MaxRecordingDuration().Milliseconds()}
	}
	if p.provider != nil {
		home.Provider = &providerObject{p.provider.Name, p.provider.Issuer, p.provider.Unavailable()}
	}
	if who.Device == "" {
		return home
	}
	known, found := p.deviceCache.Get(who.Device)
	if !found {
		ctx, cancel := context.WithTimeout(ctx, homeTimeout)
		defer cancel()
		a, err := p.store.ByUser(ctx, who.User.ID)
		if err != nil {
			a = accountdb.Account{User: who.User.ID, Name: who.User.Name, Role: accountdb.Member, State: accountdb.Active}
			if who.Grants.Admin {
				a.Role = accountdb.Moderator
			}
		}
		known.account = a
	}
	account := accountOnWire(known.account)
	home.Account = &account
	return home
}
