package signin

import (
	"context"
	"errors"
	"net/http"

	"hubbub/api/wire"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

// signedInResult is the response to a successful sign-in.
type signedInResult struct {
	// The device token, for `connect` and HTTP requests. Browsers also receive it as a cookie.
	Token   string              `json:"token,omitempty"`
	Account accountwire.Account `json:"account"`
}

// Complete signs in an authenticated user: it stores the device, sets the cookie and returns the response.
func (s *Service) Complete(
	ctx context.Context, r *accounthttp.Request, a accountdb.Account, device accounts.IssuedDevice,
) (any, error) {
	if a.State != accountdb.Active {
		e := wire.Forbidden("this account is disabled")
		if a.State == accountdb.Waiting {
			e = wire.Forbidden("this account is pending approval")
		}
		e.Data.State = string(a.State)
		return nil, e
	}
	if err := s.addDevice(ctx, a.User, device.Device); err != nil {
		return nil, err
	}
	a.SeenAt = device.UsedAt
	s.cfg.Accounts.SignedIn(ctx, a, device.Device)
	s.auditOwn(r, a, "sign_in.succeeded", map[string]any{"device": device.Label})
	r.SetCookie(device.Token)
	return signedInResult{Token: device.Token, Account: accountwire.AccountOf(a)}, nil
}

// signOut signs out the requesting device. It succeeds even if the device is not signed in.
func (s *Service) signOut(ctx context.Context, r *accounthttp.Request, _ struct{}) (int, any, error) {
	who, err := r.Caller(ctx)
	switch {
	case errors.Is(err, accounts.ErrDeviceUnknown):
		return 0, nil, err
	case err == nil:
		if err := s.store.RemoveDevice(ctx, who.User.ID, who.Device); err != nil {
			return 0, nil, err
		}
		s.cfg.Accounts.Publish(ctx, accounts.Event{User: who.User.ID, SignedOut: true, Device: who.Device})
	}
	r.SetCookie("")
	return http.StatusOK, struct{}{}, nil
}
