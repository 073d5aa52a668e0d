package storage

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"log/slog"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"hubbub/internal/redact"
)

// connectTimeout applies unless the URL has a connect_timeout.
const connectTimeout = 3 * time.Second

// limitIdleTransaction makes the server end a transaction whose node has died or is paused, and so release its locks.
// It is a statement, because PgBouncer refuses the setting at startup and shares sessions.
const limitIdleTransaction = "SET LOCAL idle_in_transaction_session_timeout = '10s'"

// maxConnections lets four nodes fit into PostgreSQL's default of 100 connections.
const maxConnections = 20

// PostgresConfig parses a PostgreSQL URL without connecting. Its errors omit the password.
func PostgresConfig(address string) (*pgx.ConnConfig, error) {
	if u, err := url.Parse(address); err == nil && hasSplitPassword(u) {
		return nil, errors.New("the URL has an @ after the host: percent-encode /, ? and # in the password")
	}
	// The driver ends the password at the first @, and shows the rest as the host.
	_, rest, _ := strings.Cut(address, "://")
	if authority, _, _ := strings.Cut(rest, "/"); strings.Count(authority, "@") > 1 {
		return nil, errors.New("the URL has more than one @: in the user and the password, write it as %40")
	}
	config, err := pgx.ParseConfig(address)
	if err != nil {
		return nil, withoutConnString(err)
	}
	if config.ConnectTimeout == 0 {
		config.ConnectTimeout = connectTimeout
	}
	// Use unnamed statements, since poolers such as pgbouncer give each transaction a different connection.
	if config.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement {
		config.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	if config.ValidateConnect == nil && hasSeveralHosts(config) {
		config.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	}
	return config, nil
}

// hasSeveralHosts reports whether the URL lists a standby. The only host is used even while it is read-only, since
// reading still helps.
func hasSeveralHosts(config *pgx.ConnConfig) bool {
	return slices.ContainsFunc(config.Fallbacks,
		func(other *pgconn.FallbackConfig) bool { return other.Host != config.Host || other.Port != config.Port })
}

// newPool returns a pool that keeps no read-only connection. After a switchover, the address leads to the new primary,
// but an old connection would stay on the standby.
func newPool(config *pgx.ConnConfig) *sql.DB {
	isUsableAfter := config.OnPgError
	config.OnPgError = func(conn *pgconn.PgConn, err *pgconn.PgError) bool {
		return err.Code != readOnlyTransaction && isUsableAfter(conn, err)
	}
	return stdlib.OpenDB(*config, stdlib.OptionResetSession(func(_ context.Context, conn *pgx.Conn) error {
		// Reported since PostgreSQL 14 ("Asynchronous Operations" in the manual's chapter on the protocol).
		if conn.PgConn().ParameterStatus("in_hot_standby") == "on" {
			return driver.ErrBadConn
		}
		return nil
	}))
}

func openPostgres(at Location, log *slog.Logger) (*DB, error) {
	config, err := PostgresConfig(at.Postgres)
	if err != nil {
		return nil, err
	}
	var warned sync.Once
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.SeverityUnlocalized != "WARNING" {
			return
		}
		// Log once: a warning such as a collation version mismatch repeats on every connection.
		warned.Do(func() { log.Warn("PostgreSQL warning", "message", n.Message, "detail", n.Detail, "hint", n.Hint) })
	}
	pool := newPool(config)
	pool.SetMaxOpenConns(min(max(8, 4*runtime.NumCPU()), maxConnections))
	pool.SetMaxIdleConns(4)
	pool.SetConnMaxIdleTime(5 * time.Minute)
	return &DB{location: at, reads: pool, writes: pool}, nil
}

// hasSplitPassword reports whether an unescaped character has made a password part of the host and
// the database name, which errors and logs show.
func hasSplitPassword(u *url.URL) bool {
	return u.User == nil && redact.HasAmbiguousHost(u) && !u.Query().Has("user") && !u.Query().Has("password")
}

// withoutConnString keeps only the cause of a [pgconn.ParseConfigError], "cannot parse `URL`: CAUSE".
// pgx documents its own redaction of the URL as best effort.
func withoutConnString(err error) error {
	const separator = "`: "
	message := err.Error()
	if at := strings.LastIndex(message, separator); at >= 0 {
		message = message[at+len(separator):]
	}
	return errors.New("invalid URL: " + redact.Quoted(message))
}

func describePostgres(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || hasSplitPassword(u) {
		return "PostgreSQL" // a keyword/value string may have a password anywhere
	}
	return u.Scheme + "://" + u.Host + u.Path
}

// isClosedByServer reports whether a connection ended mid-response, as when the server is killed.
func isClosedByServer(err error) bool {
	return errors.Is(err, pgconn.ErrConnClosed) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) ||
		errors.Is(err, sql.ErrTxDone)
}
