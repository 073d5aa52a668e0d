package accounts

import (
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
)

const (
	// DBTimeout limits how long a client waits for the database.
	DBTimeout = 5 * time.Second
	// RequestTimeout limits a method call or an HTTP request.
	RequestTimeout = 20 * time.Second
)

// IsUnavailable reports whether err indicates a database outage. It logs the start and end of each outage once.
func (s *Service) IsUnavailable(err error) bool {
	unavailable := errors.Is(err, storage.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded)
	if unavailable && s.dbDown.CompareAndSwap(false, true) {
		s.cfg.Log.Warn("database unavailable, authenticating cached devices only", "err", err)
	}
	// Reads succeed on a full disk, but signing in needs a write.
	if err == nil && s.dbDown.Load() && !s.cfg.DB.RefusesWrites() && s.dbDown.CompareAndSwap(true, false) {
		s.cfg.Log.Info("database available again, sign-in restored")
	}
	return unavailable
}

// ProtocolError maps a store or timeout error to a protocol error.
func (s *Service) ProtocolError(err error) error {
	if err == nil {
		s.IsUnavailable(nil)
		return nil
	}
	if _, ok := errors.AsType[*wire.Error](err); ok {
		return err
	}
	switch {
	case errors.Is(err, accountdb.ErrNotFound):
		return wire.NotFound("account or link not found")
	case errors.Is(err, accountdb.ErrPasswordChanged):
		return wire.Unauthorized("incorrect login or password")
	case errors.Is(err, accountdb.ErrLoginTaken):
		return wire.Conflict("login is already taken")
	case errors.Is(err, accountdb.ErrIdentityTaken):
		return wire.Conflict("identity is already linked to another account")
	case errors.Is(err, accountdb.ErrLastSignInMethod):
		return wire.Conflict("cannot remove the last sign-in method: set a password first")
	case errors.Is(err, accountdb.ErrLastOwner):
		return wire.Conflict("cannot remove the last owner: appoint another owner first")
	case errors.Is(err, accountdb.ErrBot):
		return ErrBot
	case errors.Is(err, accountdb.ErrFull), errors.Is(err, accountdb.ErrPasskeyExists):
		return wire.Conflict("%s", err)
	case s.IsUnavailable(err):
		return wire.Unavailable("database unavailable")
	}
	return err
}

// Continuation wraps the part of a method that blocks on the database, and maps its errors to protocol errors.
func (s *Service) Continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation {
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
		defer cancel()
		result, err := f(ctx)
		return result, s.ProtocolError(err)
	}
}
