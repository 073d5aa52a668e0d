package trunk

import (
	"errors"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

const (
	// The backoff after failures.
	firstRetry, lastRetry = 2 * time.Second, time.Minute
	// The backoff after refusals. Providers block addresses that keep sending a wrong password, so it starts at its end
	// unless the password has worked before.
	firstRefusedRetry, lastRefusedRetry = 10 * time.Second, 10 * time.Minute
)

// retryPolicy decides when to register again.
type retryPolicy struct {
	hasWorked                   bool
	failure, refusal, reconnect time.Duration // the last pauses
}

// isRefusal reports whether a response to REGISTER blames our settings.
func isRefusal(code int) bool {
	return code == sip.StatusUnauthorized || code == sip.StatusForbidden || code == sip.StatusNotFound ||
		code == sip.StatusProxyAuthRequired || takesNoRegistration(code)
}

func takesNoRegistration(code int) bool {
	return code == sip.StatusMethodNotAllowed || code == sip.StatusNotImplemented
}

func (p *retryPolicy) afterSuccess() { p.hasWorked, p.failure, p.refusal = true, 0, 0 }

// afterFailure returns the pause, and advice for the operator. The Retry-After of an unavailable server is left to the
// caller, since another server may be tried sooner.
func (p *retryPolicy) afterFailure(err error) (pause time.Duration, hint string) {
	const noRegister = "if the trunk takes no registration, set --sip-no-register"
	p.failure = min(max(2*p.failure, firstRetry), lastRetry)
	status, responded := errors.AsType[*telephony.StatusError](err)
	switch {
	case !responded && !p.hasWorked:
		return p.failure, "check the host, port and transport of --sip-trunk; " + noRegister
	case !responded || !isRefusal(status.Code):
		return p.failure, "the trunk is unavailable: --sip-trace shows its responses"
	case p.hasWorked:
		p.refusal = min(max(3*p.refusal, firstRefusedRetry), lastRefusedRetry)
		pause, hint = p.refusal, "these settings have worked before: if this lasts, check the account at the provider"
	case takesNoRegistration(status.Code):
		pause, hint = lastRefusedRetry, noRegister
	default:
		pause = lastRefusedRetry
		hint = "check the user and password of --sip-trunk, --sip-auth-user and --sip-domain; " + noRegister
	}
	if status.RetryAfter > 0 {
		pause = max(min(status.RetryAfter, maxRegisterRetryAfter), p.failure)
	}
	return pause, hint
}

// afterClose returns the pause after the registrar has closed a connection of some age: none, unless it keeps doing so.
func (p *retryPolicy) afterClose(age time.Duration) time.Duration {
	if age > lastRetry {
		p.reconnect = 0
	}
	pause := p.reconnect
	p.reconnect = min(max(2*pause, firstRetry), lastRetry)
	return pause
}
