package signin

import (
	"errors"
	"net/http"

	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// auditOwn records what an account did to itself. The dispatcher records the events of methods.
func (s *Service) auditOwn(r *accounthttp.Request, a accountdb.Account, action string, details map[string]any) {
	e := auditdb.Event{Class: auditdb.User, Action: action, Actor: a.User, Address: r.Address, Details: details}
	if a.Role != accountdb.Member {
		e.Class = auditdb.Admin
	}
	s.cfg.Audit.Record(e)
}

// CountRejection counts a rejected sign-in, and records it if the credentials were wrong. Sign-in handlers defer it
// with their error.
func (s *Service) CountRejection(r *accounthttp.Request, method, user string, err error) {
	refused, is := errors.AsType[*wire.Error](err)
	if !is || refused.Code >= http.StatusInternalServerError {
		return
	}
	s.cfg.Refused.Inc()
	// After a few wrong passwords, backoff rejects further guesses without checking them.
	if refused.Code == http.StatusUnauthorized || refused.Code == http.StatusTooManyRequests {
		s.cfg.Audit.SignInFailed(r.Address, method, user)
	}
}
