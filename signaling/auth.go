package signaling

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/clientip"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
)

// Auth authenticates clients, on the WebSocket and for the routes of modules. It is safe for concurrent use once
// [Server.Install] has returned.
type Auth struct {
	tokens      *identity.Tokens
	catalog     Catalog
	sessions    *Sessions
	proxies     clientip.Trusted
	unlimited   bool
	keyRate     *quota.Limiter[string] // by the user ID of an API key
	visitorRate *quota.NetworkLimiter
	keyRejected func(from netip.Addr)
	log         *slog.Logger

	accounts Accounts // nil without a database
	bans     Bans     // nil without a database

	invitations Invitations
	codes       InviteCodes

	storedName func(ctx context.Context, user string) (string, error) // see [Features]
}

func newAuth(cfg Config) *Auth {
	return &Auth{
		tokens:      cfg.Tokens,
		catalog:     cfg.Catalog,
		proxies:     cfg.Proxies,
		unlimited:   cfg.Unlimited,
		keyRate:     quota.NewLimiter[string](time.Second/keyCallsPerSecond, keyCallsBurst),
		visitorRate: quota.NewNetworkLimiter(time.Second/visitsPerSecond, visitsBurst),
		keyRejected: cfg.KeyRejected,
		log:         cfg.Logger,
	}
}

// CheckBan returns a protocol error for a user who is banned from the server. It does not block.
func (a *Auth) CheckBan(who identity.Identity) error {
	if a.bans == nil {
		return nil
	}
	return a.bans.CheckBan(who)
}

// credentials are what a client authenticates with.
type credentials struct {
	token, resume string
	guest         string // the guest token of an earlier session
	cookie        string
	network       netip.Prefix // charged for the token lookup
	name          string
	named         bool // the client sent a name
}

// byToken authenticates the client's token or, failing that, its cookie. given is false if neither is present or
// applicable.
func (a *Auth) byToken(ctx context.Context, by credentials) (who identity.Identity, given bool, err error) {
	if by.token, err = a.expand(ctx, by.token, by.network); err != nil {
		return who, true, err
	}
	if who, invited := a.invited(ctx, by); invited {
		return who, true, nil
	}
	switch {
	case identity.IsDeviceToken(by.token):
		if a.accounts == nil {
			return who, true, wire.Unauthorized("this server has no accounts")
		}
		who, err = a.accounts.Authenticate(ctx, by.token, by.network)
		return who, true, err
	case by.token != "" && a.tokens.HaveTokens():
		if who, err = a.tokens.ByToken(by.token, by.name); err == nil {
			err = cmp.Or(a.CheckBan(who), a.checkInvitation(who, policy.Invite))
		}
		return who, true, err
	}
	if by.token != "" && a.accounts != nil {
		if who, is, err := identity.ByInvitation(a.accounts.InvitationKey(), by.token, by.name); is {
			return who, true, cmp.Or(err, a.checkInvitation(who, policy.Invite))
		}
	}
	if by.cookie != "" && a.accounts != nil {
		who, err = a.accounts.Authenticate(ctx, by.cookie, by.network)
		// Browsers keep sending the cookie of a signed-out device. Such users may still connect as guests.
		refused := objects.ErrorOf(err)
		return who, err == nil || refused.Code != http.StatusUnauthorized || !by.named && by.resume == "", err
	}
	return who, false, nil
}

// invited authenticates a signed-in browser that has opened an invitation. The user keeps their account and gains
// access to the room.
func (a *Auth) invited(ctx context.Context, by credentials) (who identity.Identity, invited bool) {
	if by.token == "" || by.cookie == "" || a.accounts == nil {
		return who, false
	}
	t, is := a.tokens.InvitedTo(by.token, a.accounts.InvitationKey())
	if !is {
		return who, false
	}
	who, err := a.accounts.Authenticate(ctx, by.cookie, by.network)
	if err == nil {
		err = a.redeem(ctx, who, t)
	}
	if err != nil {
		a.log.Debug("invitation not added to account, continuing as guest", "room", t.Grants.Room, "err", err)
	}
	return who, err == nil
}

// AuthenticateEndpoint authenticates the access token or device token of an encoder or player.
func (a *Auth) AuthenticateEndpoint(
	ctx context.Context, token string, network netip.Prefix,
) (identity.Identity, error) {
	who, given, err := a.byToken(ctx, credentials{token: token, network: network})
	switch {
	case !given:
		return who, wire.Unauthorized("not a stream key, listen link or access token of this server")
	case a.isInvitation(token):
		return who, wire.Unauthorized(
			"an invitation can neither stream nor listen: ask a host for a stream key or the listen link",
		)
	}
	return who, err
}

func (a *Auth) isInvitation(token string) bool {
	_, is := a.tokens.InvitedTo(token, a.InvitationKey())
	return is || identity.IsInviteCode(token)
}
