package storage

import (
	"context"
	"database/sql"
	"sync"
)

// preparedReads is a connection that prepares each query of QueryContext once. Closing the database frees the
// statements.
type preparedReads struct {
	*sql.DB

	statements *sync.Map // *sql.Stmt by query
}

// QueryContext implements [Querier].
func (p preparedReads) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	statement, ok := p.statements.Load(query)
	if !ok {
		fresh, err := p.PrepareContext(ctx, query)
		if err != nil {
			return nil, err
		}
		if statement, ok = p.statements.LoadOrStore(query, fresh); ok {
			_ = fresh.Close()
		}
	}
	return statement.(*sql.Stmt).QueryContext(ctx, args...)
}

// ReadPrepared is Read for frequent queries, whose texts must be a fixed set. SQLite takes longer to parse a simple
// query than to run it; the PostgreSQL driver has its own cache.
func (db *DB) ReadPrepared(ctx context.Context, f func(Querier) error) error {
	if db.Postgres() {
		return db.Read(ctx, f)
	}
	return db.Read(ctx, func(Querier) error { return f(traced{preparedReads{db.reads, &db.statements}, db.system()}) })
}
