package signin

import (
	"context"
	"errors"
	"net/http"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

type signInBody struct {
	Login    string `json:"login"`
	Password string `json:"password"`
}

// signIn signs in with a login and password.
//
// It takes equally long for unknown logins.
func (s *Service) signIn(
	ctx context.Context, r *accounthttp.Request, in signInBody,
) (status int, result any, err error) {
	var a accountdb.Account
	defer func() { s.CountRejection(r, "password", a.User, err) }()
	secret := in.Password
	login, err := accounts.CheckLogin(in.Login)
	if err != nil {
		return 0, nil, err
	}
	a, err = s.store.ByLogin(ctx, login)
	if err != nil && !errors.Is(err, accountdb.ErrNotFound) {
		return 0, nil, err
	}
	ok, err := s.verifyPassword(ctx, r.QuotaKey, login, secret, a.Password)
	switch {
	case err != nil:
		return 0, nil, err
	case !ok:
		return 0, nil, wire.Unauthorized("incorrect login or password")
	}
	device := r.NewDevice()
	device.Password = a.Password
	result, err = s.Complete(ctx, r, a, device)
	return http.StatusOK, result, err
}

// verifyPassword checks a login's password, with backoff after failures.
func (s *Service) verifyPassword(ctx context.Context, quotaKey quota.Key, login, secret, hash string) (bool, error) {
	key := accountdb.LoginKey(login)
	if wait := s.attempts.Begin(time.Now(), key, quotaKey.Network); wait > 0 {
		return false, wire.RateLimited(wait)
	}
	ok, err := s.hasher.Matches(ctx, quotaKey, secret, hash)
	if ok {
		s.attempts.Succeeded(key, quotaKey.Network)
	}
	return ok, err
}

// HashPassword hashes a new password. It waits for the quota key's turn until ctx ends.
func (s *Service) HashPassword(ctx context.Context, quotaKey quota.Key, secret string) (string, error) {
	return s.hasher.Hash(ctx, quotaKey, secret)
}

// ErrWrongPassword refuses a signed-in user who gave an incorrect current password.
var ErrWrongPassword = wire.Forbidden("current password is incorrect")

// Reauthenticate verifies the caller's password and returns its hash. An account without a password must have signed in
// recently.
func (s *Service) Reauthenticate(ctx context.Context, c caller.Caller, current *string) (hash string, err error) {
	a, err := s.store.ByUser(ctx, c.User.ID)
	switch {
	case err != nil:
		return "", err
	case a.Password == "":
		return "", s.requireRecentSignIn(ctx, c)
	case current == nil:
		return "", wire.Forbidden("changing the login or password requires the current password")
	}
	// Omit the user ID to share one quota with sign-ins from this address.
	ok, err := s.verifyPassword(ctx, quota.Key{Network: c.QuotaKey.Network}, a.Login, *current, a.Password)
	if err == nil && !ok {
		return "", ErrWrongPassword
	}
	return a.Password, err
}

// recentSignInWindow is how long a sign-in counts as reauthentication for an account without a password.
const recentSignInWindow = 10 * time.Minute

// requireRecentSignIn checks that the caller's device signed in within recentSignInWindow.
func (s *Service) requireRecentSignIn(ctx context.Context, c caller.Caller) error {
	devices, err := s.store.Devices(ctx, c.User.ID, time.Now())
	if err != nil {
		return err
	}
	for _, d := range devices {
		if d.ID == c.Device && time.Since(d.CreatedAt) < recentSignInWindow {
			return nil
		}
	}
	return wire.Forbidden("this account has no password: sign in again and retry within 10 minutes")
}
