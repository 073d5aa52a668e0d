package personaldata

import (
	"context"
	"crypto/hmac"
	"encoding/hex"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// ticketTTL is how long a confirmed password lets an owner begin a download.
const ticketTTL = 5 * time.Minute

type otherParams struct {
	// The account's user ID.
	User string `json:"user"`
	// The caller's own password. An account without one must have signed in within 10 minutes. API keys omit it.
	Current string `json:"current,omitempty"`
}

// authorized returns a continuation that runs f if the caller may act on the account, and has reauthenticated.
func (s *Service) authorized(
	ctx context.Context, c caller.Caller, in otherParams, f func(context.Context) (any, error),
) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	if in.User == c.User.ID {
		return nil, wire.Invalid("user is the caller: use delete_account or GET /v1/account/export")
	}
	return s.cfg.Authority.Confirmed(ctx, c, policy.HandleAccounts, func(ctx context.Context) (any, error) {
		target, err := s.target(ctx, in.User)
		if err != nil {
			return nil, err
		}
		if err := c.May(policy.HandleAccounts, target); err != nil {
			return nil, err
		}
		if !c.Key {
			if _, err := s.cfg.Reauthenticate(ctx, c, &in.Current); err != nil {
				return nil, err
			}
		}
		return f(ctx)
	}), nil
}

// target describes a person's account to the access policy.
func (s *Service) target(ctx context.Context, user string) (caller.Target, error) {
	a, err := s.store.ByUser(ctx, user)
	if err == nil && a.IsBot() {
		err = accountdb.ErrBot
	}
	return accounts.AsTarget(a), err
}

// deleteOther deletes another user's account, exactly as `delete_account` would, and ends their sessions. Requires the
// owner role. An API key can delete members, but not moderators or owners.
func (s *Service) deleteOther(ctx context.Context, c caller.Caller, in otherParams) (caller.Continuation, error) {
	return s.authorized(ctx, c, in, func(ctx context.Context) (any, error) {
		// The caller's disconnect must not leave the account half erased.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), accounts.RequestTimeout)
		defer cancel()
		return struct{}{}, s.Delete(ctx, in.User)
	})
}

type ticketResult struct {
	// The path and query of the download. It works for 5 minutes, and only with the caller's own credentials. Append
	// `&files=true` for a ZIP with the files.
	Path string `json:"path"`
}

// issueTicket permits the download of another user's account data, which includes the private messages that they have
// written. Requires the owner role. An API key can export members, but not moderators or owners.
func (s *Service) issueTicket(ctx context.Context, c caller.Caller, in otherParams) (caller.Continuation, error) {
	return s.authorized(ctx, c, in, func(context.Context) (any, error) {
		// An export writes too, and a browser's download could not show why it has failed.
		if len(s.cfg.Authority.Key()) == 0 || s.cfg.DB.RefusesWrites() {
			return nil, wire.Unavailable("database unavailable")
		}
		ticket := s.ticket(c.Identity, in.User, time.Now().Add(ticketTTL).Unix())
		return ticketResult{"/v1/accounts/" + url.PathEscape(in.User) + "/export?ticket=" + ticket}, nil
	})
}

// ticket proves that a device has reauthenticated to export a user. It is no credential, so it may appear in logs.
func (s *Service) ticket(by identity.Identity, user string, expires int64) string {
	signed := s.cfg.Authority.Key().Sign("export of an account",
		fmt.Appendf(nil, "%q %q %q %d", by.User.ID, by.Device, user, expires))
	return fmt.Sprintf("%d.%s", expires, hex.EncodeToString(signed))
}

func (s *Service) isTicket(ticket string, by identity.Identity, user string) bool {
	first, _, _ := strings.Cut(ticket, ".")
	expires, err := strconv.ParseInt(first, 10, 64)
	return err == nil && time.Now().Unix() < expires && len(s.cfg.Authority.Key()) > 0 &&
		hmac.Equal([]byte(ticket), []byte(s.ticket(by, user, expires)))
}

type ticketQuery struct {
	// From `export_account`. API keys need none.
	Ticket string `json:"ticket,omitempty"`
	// `true` includes the account's uploaded files.
	Files string `json:"files,omitempty"`
}

// exportOther downloads another user's account data, exactly as `GET /v1/account/export` gives it to them. Requires the
// owner role and a ticket from `export_account`, or for a member's account an API key.
func (s *Service) exportOther(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	by, err := r.CallerOrKey(ctx, s.cfg.AuthenticateKey)
	if err != nil {
		return 0, nil, err
	}
	user := r.PathValue("id")
	if err := identity.CheckIdentifier("id", user); err != nil {
		return 0, nil, err
	}
	target, err := s.target(ctx, user)
	if err != nil {
		return 0, nil, err
	}
	if err := caller.Admit(r.Request, caller.Viewer{Identity: by}, target); err != nil {
		return 0, nil, err
	}
	if !by.Key && !s.isTicket(r.URL.Query().Get("ticket"), by, user) {
		return 0, nil, wire.Forbidden("ticket is missing, expired or another device's: call export_account")
	}
	return 0, nil, s.download(ctx, r, user, func(ctx context.Context) (ownData, error) {
		s.cfg.Audit(auditdb.Event{
			Class: auditdb.Admin, Action: "account.exported", Actor: by.User.ID, Address: r.Address, Target: user,
		})
		return s.readAccount(ctx, user)
	})
}
