package storage

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// ErrRefused means that PostgreSQL is reachable but rejects this server until the URL or the database is fixed.
var ErrRefused = errors.New("database rejected the connection")

// openRetryInterval is the retry interval for a PostgreSQL that was unavailable at startup.
const openRetryInterval = time.Second

// pendingOpen is the background opening of a PostgreSQL that was unavailable at startup.
type pendingOpen struct {
	opened chan struct{}         // closed when the schema is up to date
	cause  atomic.Pointer[error] // the last failure
	stop   context.CancelFunc
	ended  chan struct{} // closed when the retry loop has exited
}

// OpenAsync is like [Open], but does not wait for an unavailable PostgreSQL. Until it is reachable and migrated, all
// operations fail immediately with ErrUnavailable. A rejection at startup is still an error.
func OpenAsync(ctx context.Context, at Location, log *slog.Logger) (*DB, error) {
	db, err := connect(at, log)
	if err != nil {
		return nil, fmt.Errorf("open the database %s: %w", at, err)
	}
	err = db.prepare(ctx, log)
	switch {
	case err == nil:
		return db, nil
	case !db.Postgres() || !errors.Is(err, ErrUnavailable) || ctx.Err() != nil:
		return nil, errors.Join(fmt.Errorf("open the database %s: %w", at, err), db.Close())
	}
	retryCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	db.opening = &pendingOpen{opened: make(chan struct{}), stop: stop, ended: make(chan struct{})}
	db.opening.failed(at, err, log)
	go db.retryOpen(retryCtx, log)
	return db, nil
}

// Opened returns a channel that is closed when the database has been reached and its schema is up
// to date.
func (db *DB) Opened() <-chan struct{} {
	if db.opening != nil {
		return db.opening.opened
	}
	opened := make(chan struct{})
	close(opened)
	return opened
}

// openErr returns an error until the database is open.
func (db *DB) openErr() error {
	if db.opening == nil {
		return nil
	}
	select {
	case <-db.opening.opened:
		return nil
	default:
		return *db.opening.cause.Load()
	}
}

// retryOpen retries until the database is open or ctx ends. Rejections are retried too, since rooms are live by now and
// the operator may still be setting it up.
func (db *DB) retryOpen(ctx context.Context, log *slog.Logger) {
	defer close(db.opening.ended)
	ticker := time.NewTicker(openRetryInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := db.prepare(ctx, log)
		if err == nil {
			log.Info("database available: users, rooms and messages are persisted", "database", db.location.String())
			close(db.opening.opened)
			return
		}
		if ctx.Err() == nil {
			db.opening.failed(db.location, err, log)
		}
	}
}

// failed records why the database is not open. It logs the first failure and each new rejection.
func (a *pendingOpen) failed(at Location, err error, log *slog.Logger) {
	unavailable := errors.Is(err, ErrUnavailable)
	if !unavailable {
		err = fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	before := a.cause.Swap(&err)
	if before != nil && (unavailable || (*before).Error() == err.Error()) {
		return
	}
	log.Warn("database unavailable: voice works, but sign-in and persistence do not", "database", at.String(),
		"err", err)
}

// close stops the retry loop and waits for it.
func (a *pendingOpen) close() {
	a.stop()
	<-a.ended
}

// SQLSTATE codes of permanent connection failures.
const (
	classAuthorization = "28"
	noSuchDatabase     = "3D000"
	noPrivilege        = "42501"
)

// prepare brings the schema up to date.
func (db *DB) prepare(ctx context.Context, log *slog.Logger) error {
	err := db.migrate(ctx, log)
	if refused := rejection(err); refused != nil {
		return fmt.Errorf("%w: %w", ErrRefused, refused)
	}
	return err
}

// rejection returns the cause if err needs operator action, or nil if it is transient.
func rejection(err error) error {
	if certificate, is := errors.AsType[*tls.CertificateVerificationError](err); is {
		return certificate
	}
	if errors.Is(err, ErrEncoding) {
		return err
	}
	refused, is := errors.AsType[*pgconn.PgError](err)
	switch {
	case !is:
		return nil
	case refused.Code == noPrivilege: // since PostgreSQL 15, only the owner may create tables in the schema public
		return fmt.Errorf("%w: the user must own the database (ALTER DATABASE … OWNER TO …)", refused)
	case strings.HasPrefix(refused.Code, classAuthorization) || refused.Code == noSuchDatabase:
		return refused
	}
	return nil
}
