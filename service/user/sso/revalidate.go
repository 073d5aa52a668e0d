package sso

import (
	"context"
	"crypto/cipher"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/sso/oidc"
)

const (
	// concurrentChecks limits a node's concurrent revalidation requests.
	concurrentChecks = 8
	// leaseTime covers the four requests of a check: discovery, token, keys and UserInfo.
	leaseTime = 2 * time.Minute
	// maxPoll is the longest pause between two queries for due sessions.
	maxPoll = time.Minute
	// minCheck is the shortest pause between checks for a token that is about to expire.
	minCheck = 15 * time.Second
	// reconcileInterval is how soon devices that signed in on an older node get a session.
	reconcileInterval = 30 * time.Minute
	// maxStrikes is how often a check has to fail while others succeed before the failure is attributed to
	// that session rather than to an outage.
	maxStrikes = 3
	// forever stands for a maximum sign-in age of 0.
	forever = 100 * 365 * 24 * time.Hour
)

// revalidator periodically checks with the provider that its users are still enabled. Every node runs one. A lease in
// the database gives each check to a single node, so a rotating token is used once.
//
// Only a definite response signs a user out. Any other failure is retried and changes nothing.
type revalidator struct {
	cfg          Config
	store        *accountdb.Store
	provider     *oidc.Provider
	applyChanges func(context.Context, accountdb.Account, accountdb.Changes) (accountdb.Account, error)

	schedule     accountdb.Schedule
	lastSuccess  atomic.Int64 // of a sign-in or check on this node, in Unix ms
	failures     rate.Sometimes
	noTokenAlert rate.Sometimes
}

func newRevalidator(s *Service) *revalidator {
	return &revalidator{
		cfg:          s.cfg,
		store:        s.store,
		provider:     s.provider,
		applyChanges: s.applyChanges,
		// The last tenth of the interval is left for polling and for the requests.
		schedule:     accountdb.Schedule{WithToken: s.provider.Revalidate / 10 * 9, WithoutToken: maxAge(s.cfg.OIDC)},
		failures:     rate.Sometimes{Interval: 10 * time.Minute},
		noTokenAlert: rate.Sometimes{Interval: 24 * time.Hour},
	}
}

// nextCheck returns when a refresh token is due. The jitter spreads out sessions that were checked
// together after an outage.
func (r *revalidator) nextCheck(t oidc.Refresh) time.Time {
	after := r.schedule.WithToken - rand.N(r.schedule.WithToken/10+1)
	if t.Lifetime > 0 { // using the token keeps the session from idling out
		after = min(after, max(t.Lifetime/2-maxPoll, minCheck))
	}
	return t.IssuedAt.Add(after)
}

// tokenCipher returns the cipher for refresh tokens, and the associated data that binds one to its
// session and to this client.
func (r *revalidator) tokenCipher(k accountdb.SessionKey) (aead cipher.AEAD, bound []byte, err error) {
	aead, err = r.cfg.Accounts.Key().Cipher("refresh tokens")
	return aead, fmt.Appendf(nil, "%q %q %q", r.provider.ClientID, k.Identity, k.SID), err
}

// saveSession stores the provider session of a sign-in.
func (s *Service) saveSession(ctx context.Context, identityID string, who oidc.User) error {
	r := s.revalidator
	if r == nil {
		return nil
	}
	session := accountdb.Session{
		SessionKey:  accountdb.SessionKey{Identity: identityID, SID: who.Session},
		ConfirmedAt: who.Refresh.IssuedAt,
	}
	r.lastSuccess.Store(time.Now().UnixMilli())
	if who.Refresh.Token == "" {
		r.noTokenAlert.Do(func() {
			s.cfg.Log.Warn(
				"the provider issued no refresh token: a user disabled there keeps access until --oidc-max-age has passed",
				"oidc-max-age",
				s.provider.MaxAge.String(),
				"hint",
				"add offline_access to --oidc-scope, and allow this client the refresh token grant",
			)
		})
		session.DueAt = session.ConfirmedAt.Add(r.schedule.WithoutToken)
		return s.store.SaveSession(ctx, session)
	}
	aead, bound, err := r.tokenCipher(session.SessionKey)
	if err != nil {
		return err
	}
	session.DueAt = r.nextCheck(who.Refresh)
	// the cipher adds a random nonce
	session.Token = aead.Seal(nil, nil, []byte(who.Refresh.Token), bound)
	return s.store.SaveSession(ctx, session)
}

// run checks sessions as they become due, until ctx ends.
func (r *revalidator) run(ctx context.Context) {
	select {
	case <-r.cfg.DB.Opened():
	case <-ctx.Done():
		return
	}
	var reconciled time.Time
	for {
		if now := time.Now(); now.Sub(reconciled) >= reconcileInterval {
			err := r.store.ReconcileSessions(ctx, r.provider.Issuer, r.schedule,
				min(r.schedule.WithoutToken/2, 12*time.Hour), now)
			if r.report(ctx, err); err == nil {
				reconciled = now
			}
		}
		if r.checkBatch(ctx) {
			continue
		}
		if task.Sleep(ctx, min(maxPoll, r.provider.Revalidate/20)) != nil {
			return
		}
	}
}

// checkBatch checks some due sessions and reports whether more should follow immediately. They do not
// if all have failed, which limits the load on a provider that is down.
func (r *revalidator) checkBatch(ctx context.Context) (more bool) {
	if len(r.cfg.Accounts.Key()) == 0 {
		return false // the database was unavailable at startup
	}
	query, cancel := context.WithTimeout(ctx, accounts.DBTimeout)
	defer cancel()
	due, err := r.store.DueSessions(query, r.provider.Issuer, time.Now(), concurrentChecks)
	r.report(ctx, err)
	var running sync.WaitGroup
	var progress atomic.Bool
	for _, key := range due {
		running.Add(1)
		r.cfg.Tasks.Go(func() {
			defer running.Done()
			err := r.check(ctx, key)
			if err == nil || errors.Is(err, accountdb.ErrNotFound) { // another node has it, or the account is gone
				progress.Store(true)
				return
			}
			r.report(ctx, err)
		})
	}
	running.Wait()
	return len(due) == concurrentChecks && progress.Load() && ctx.Err() == nil
}

func (r *revalidator) report(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) { // which is logged elsewhere
		r.failures.Do(func() {
			r.cfg.Log.Warn("OIDC revalidation failed, keeping the user signed in and retrying",
				"oidc-issuer", r.provider.Issuer, "err", err)
		})
	}
}

// check revalidates one session, or ends it.
func (r *revalidator) check(running context.Context, key accountdb.SessionKey) error {
	ctx, cancel := context.WithTimeout(running, leaseTime)
	defer cancel()
	now := time.Now()
	l, err := r.store.LeaseSession(ctx, r.provider.Issuer, key, identity.NewID(), now, now.Add(leaseTime))
	switch {
	case err != nil:
		return err
	case !l.InUse:
		return r.end(ctx, l, accountdb.Expired, nil)
	case l.Token == nil:
		return r.expire(ctx, l)
	}
	renewal, err := r.renew(ctx, l)
	if errors.Is(err, oidc.ErrRevoked) {
		return r.end(ctx, l, accountdb.Revoked, err)
	}
	if err != nil {
		return r.retryLater(ctx, l, err)
	}
	if err := r.rotate(running, l, renewal.Refresh.Token); err != nil {
		return err
	}
	admitted, err := r.syncRole(ctx, l, renewal)
	switch {
	case err != nil:
		return r.retryLater(ctx, l, err)
	case !admitted:
		return r.end(ctx, l, accountdb.Excluded, nil)
	}
	r.lastSuccess.Store(time.Now().UnixMilli())
	l.ConfirmedAt, l.DueAt, l.FailedAt, l.Strikes = renewal.Refresh.IssuedAt, r.nextCheck(renewal.Refresh), time.Time{},
		0
	return r.store.ReleaseSession(ctx, l)
}

func (r *revalidator) renew(ctx context.Context, l accountdb.Lease) (oidc.Renewal, error) {
	aead, bound, err := r.tokenCipher(l.SessionKey)
	if err != nil {
		return oidc.Renewal{}, err
	}
	token, err := aead.Open(nil, nil, l.Token, bound)
	if err != nil {
		return oidc.Renewal{}, errors.New("the stored refresh token was issued to another --oidc-client-id")
	}
	return r.provider.Renew(ctx, string(token))
}

// rotate stores a new refresh token. It may be the only valid one, so rotate waits for an unavailable
// database until ctx ends, and tries once even then.
func (r *revalidator) rotate(ctx context.Context, l accountdb.Lease, token string) error {
	aead, bound, err := r.tokenCipher(l.SessionKey)
	if err != nil {
		return err
	}
	l.Token = aead.Seal(nil, nil, []byte(token), bound) // the cipher adds a random nonce
	for {
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), accounts.DBTimeout)
		err := r.store.RotateToken(attempt, l)
		cancel()
		if !errors.Is(err, storage.ErrUnavailable) || task.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

// syncRole applies the role that the provider reports now, and returns whether the user still satisfies --oidc-member.
func (r *revalidator) syncRole(
	ctx context.Context, l accountdb.Lease, renewal oidc.Renewal,
) (admitted bool, err error) {
	values, known, err := r.provider.RolesOf(ctx, renewal, l.Subject)
	if err != nil || !known {
		return true, err
	}
	a, err := r.store.ByUser(ctx, l.User)
	if err != nil {
		return true, err
	}
	role, admitted := roleOf(r.provider.Roles, a.Role, values)
	if role != a.Role {
		_, err = r.applyChanges(ctx, a, accountdb.Changes{Role: &role})
	}
	return admitted, errors.Join(err, r.cfg.SyncGroups(ctx, l.User, values))
}

// expire ends a session without a token at the maximum age, but not while the provider is unavailable
// and the user could not sign in again.
func (r *revalidator) expire(ctx context.Context, l accountdb.Lease) error {
	now := time.Now()
	l.DueAt = l.ConfirmedAt.Add(r.schedule.WithoutToken)
	switch {
	case l.DueAt.After(now): // the setting was raised
	case r.provider.Unavailable():
		l.FailedAt, l.DueAt = now, now.Add(r.retryDelay(l, now))
	default:
		return r.end(ctx, l, accountdb.Expired, nil)
	}
	return r.store.ReleaseSession(ctx, l)
}

// retryLater handles a failure that says nothing certain about the user, and returns it. Some providers
// report a disabled user with a nonstandard error. So a session that keeps failing while others succeed
// ends at the maximum age, like one without a token.
func (r *revalidator) retryLater(ctx context.Context, l accountdb.Lease, cause error) error {
	now := time.Now()
	if !l.FailedAt.IsZero() && r.lastSuccess.Load() >= l.FailedAt.UnixMilli() {
		l.Strikes++
	}
	if l.Strikes >= maxStrikes && now.Sub(l.ConfirmedAt) > r.schedule.WithoutToken {
		return r.end(ctx, l, accountdb.Expired, cause)
	}
	l.FailedAt, l.DueAt = now, now.Add(r.retryDelay(l, now))
	return errors.Join(cause, r.store.ReleaseSession(ctx, l))
}

// retryDelay is short at first, so that a brief outage does not let the session idle out.
func (r *revalidator) retryDelay(l accountdb.Lease, now time.Time) time.Duration {
	if now.Sub(l.ConfirmedAt) < 2*r.provider.Revalidate {
		return min(time.Minute, r.provider.Revalidate/10)
	}
	return min(5*time.Minute, r.provider.Revalidate/2)
}

// end deletes a session and closes the connections of its devices on all nodes. cause may be nil.
func (r *revalidator) end(ctx context.Context, l accountdb.Lease, reason accountdb.EndReason, cause error) error {
	devices, err := r.store.EndSession(ctx, l, reason)
	if err != nil || len(devices) == 0 {
		return err
	}
	log := r.cfg.Log
	if cause != nil {
		log = log.With("err", cause)
	}
	log.Info("provider session ended, devices signed out", "user", l.User, "devices", len(devices),
		"reason", string(reason))
	for _, d := range devices {
		r.cfg.Accounts.Publish(ctx, accounts.Event{User: d.User, SignedOut: true, Device: d.Device})
	}
	// A rejected token does not say whether the user was disabled or their session has expired.
	if reason != accountdb.Excluded && (reason != accountdb.Revoked || !r.provider.EndLinks) {
		return nil
	}
	if m, err := r.store.Management(ctx, r.provider.Issuer, l.User); err != nil || !m.Locked {
		return err
	}
	return r.cfg.Accounts.SignOutOthers(ctx, l.User, "") // which suspends what acts for the account
}
