// Package accountwire has the protocol objects that several account features return.
package accountwire

import (
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/service/user/accounts/accountdb"
)

// Person is a user, with or without an account.
type Person struct {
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

// PublicProfile is a user as other accounts see them.
type PublicProfile struct {
	Person

	// The account's username. Only callers with an account get it.
	Login string `json:"login,omitempty"`
	// Another account has a name that is easily confused with this one. Only callers with an account get it.
	Namesake bool `json:"namesake,omitempty"`
}

// Account is a user who can sign in.
type Account struct {
	Person

	Login string `json:"login"`
	// Unix time in milliseconds.
	CreatedAt int64           `json:"createdAt"`
	State     accountdb.State `json:"state"`
	// When the account was last used, as Unix time in milliseconds.
	SeenAt int64 `json:"seenAt,omitempty"`
	// In `accounts`: a higher rank has disabled it, so the caller cannot enable it.
	Locked bool `json:"locked,omitempty"`
	// In `accounts`: the sign-up link that it came through, if that is known.
	Invite *AccountInvite `json:"invite,omitempty"`
	// In `accounts`: when, by whom and why it was disabled, if that is known.
	Ban *AccountBan `json:"ban,omitempty"`
}

// AccountBan says when, by whom and why an account was disabled.
type AccountBan struct {
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Absent for an API key, the command line, and a user who is no longer known.
	By     *identity.User `json:"by,omitempty"`
	Reason string         `json:"reason,omitempty"`
}

// BanOf converts the ban of a listed account. It returns nil if there is none, or nothing is known of it.
func BanOf(a accountdb.Account) *AccountBan {
	if a.State != accountdb.Disabled || a.Ban.CreatedAt.IsZero() {
		return nil
	}
	return &AccountBan{CreatedAt: a.Ban.CreatedAt.UnixMilli(), By: BannedBy(a.Ban), Reason: a.Ban.Reason}
}

// BannedBy returns who has imposed a ban, or nil if that is unknown.
func BannedBy(ban accountdb.BanDetails) *identity.User {
	if ban.By == "" {
		return nil
	}
	return &identity.User{ID: ban.By, Name: ban.ByName}
}

// AccountInvite is the sign-up link that an account came through. It may have ended since.
type AccountInvite struct {
	ID string `json:"id"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// The name of the user who created it, if that is known.
	Creator string `json:"creator,omitempty"`
}

// AvatarPath is the URL prefix of avatars.
const AvatarPath = "/v1/pictures/"

// AccountResult is the result of a method that changes an account.
type AccountResult struct {
	Account Account `json:"account"`
}

// PersonOf converts a stored account to its public profile.
func PersonOf(a accountdb.Account) Person {
	o := Person{ID: a.User, Name: a.Name, Account: true, Role: a.Role, About: a.About, Hue: a.Hue, Bot: a.IsBot()}
	if a.Avatar != "" {
		o.Picture = AvatarPath + a.Avatar
	}
	return o
}

// AccountOf converts a stored account.
func AccountOf(a accountdb.Account) Account {
	return Account{
		Person:    PersonOf(a),
		Login:     a.Login,
		CreatedAt: a.CreatedAt.UnixMilli(),
		State:     a.State,
		SeenAt:    caller.Millis(a.SeenAt),
	}
}

// Device is a browser or client where an account is signed in.
type Device struct {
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

// DevicesOf converts stored devices. current is the ID of the requesting one.
func DevicesOf(devices []accountdb.Device, current string) []Device {
	all := make([]Device, len(devices))
	for i, d := range devices {
		all[i] = Device{d.ID, d.Label, d.CreatedAt.UnixMilli(), d.UsedAt.UnixMilli(), d.ID == current}
	}
	return all
}

// Passkey is a WebAuthn credential for passwordless sign-in.
type Passkey struct {
	ID string `json:"id"`
	// The name that the user gave it.
	Label string `json:"label"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds. Absent if never used.
	UsedAt int64 `json:"usedAt,omitempty"`
}

// PasskeysOf converts stored passkeys.
func PasskeysOf(keys []accountdb.Passkey) []Passkey {
	all := make([]Passkey, len(keys))
	for i, k := range keys {
		all[i] = Passkey{k.ID, k.Label, k.CreatedAt.UnixMilli(), caller.Millis(k.UsedAt)}
	}
	return all
}

// Identity is an OpenID Connect identity linked to an account.
type Identity struct {
	ID string `json:"id"`
	// The provider's issuer URL.
	Issuer string `json:"issuer"`
	// The username at the provider.
	Label string `json:"label"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds.
	UsedAt int64 `json:"usedAt"`
}

// IdentitiesOf converts stored identities.
func IdentitiesOf(identities []accountdb.Identity) []Identity {
	all := make([]Identity, len(identities))
	for i, linked := range identities {
		all[i] = Identity{
			linked.ID,
			linked.Issuer,
			linked.Label,
			linked.CreatedAt.UnixMilli(),
			linked.UsedAt.UnixMilli(),
		}
	}
	return all
}
