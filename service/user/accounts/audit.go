package accounts

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/integration/webhook"
	"hubbub/service/user/accounts/accountdb"
)

// audit records an event of an HTTP request. The dispatcher records those of methods.
func (p *Service) audit(r *request, e auditdb.Event) {
	e.Class, e.Address = cmp.Or(e.Class, auditdb.User), r.from
	p.cfg.Audit.Record(e)
}

// auditOwn records what an account did to itself.
func (p *Service) auditOwn(r *request, a accountdb.Account, action string, details map[string]any) {
	e := auditdb.Event{Action: action, Actor: a.User, Details: details}
	if a.Role != accountdb.Member {
		e.Class = auditdb.Admin
	}
	p.audit(r, e)
}

// countRejection counts a rejected sign-in, and records it if the credentials were wrong. Sign-in handlers defer it
// with their error.
func (p *Service) countRejection(r *request, method, user string, err error) {
	refused, is := errors.AsType[*wire.Error](err)
	if !is || refused.Code >= http.StatusInternalServerError {
		return
	}
	p.cfg.Refused.Inc()
	// After a few wrong passwords, backoff rejects further guesses without checking them.
	if refused.Code == http.StatusUnauthorized || refused.Code == http.StatusTooManyRequests {
		p.cfg.Audit.SignInFailed(r.from, method, user)
	}
}

func accountForWebhook(a accountdb.Account) webhook.Account {
	return webhook.Account{ID: a.User, Login: a.Login, Name: a.Name, Role: string(a.Role), State: string(a.State), Bot: a.IsBot()}
}

// reportUpdate sends account.updated with the account's current state.
func (p *Service) reportUpdate(ctx context.Context, user string) {
	if !p.cfg.Hooks.WantsAccountUpdates() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), dbTimeout)
	defer cancel()
	if a, err := p.store.ByUser(ctx, user); err == nil {
		p.cfg.Hooks.AccountUpdated(accountForWebhook(a))
	}
}

// RequireOwner returns a protocol error unless the caller is an owner or an API key. During a database outage it goes
// by the cached account.
func (p *Service) RequireOwner(ctx context.Context, who identity.Identity) error {
	if who.Key {
		return nil
	}
	refused := wire.Forbidden("requires the server role owner")
	if who.Device == "" || !who.Grants.Admin {
		return refused
	}
	a, err := p.store.ByUser(ctx, who.User.ID)
	if cached, found := p.deviceCache.Peek(who.Device); found && p.isUnavailable(err) {
		a, err = cached.account, nil
	}
	if err == nil && (a.Role != accountdb.Owner || a.State != accountdb.Active) {
		return refused
	}
	return p.toProtocolError(err)
}
