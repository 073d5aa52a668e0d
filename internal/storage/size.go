package storage

import "context"

// Size returns the size of the database in bytes.
func (db *DB) Size(ctx context.Context) (size int64, err error) {
	query := `SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`
	if db.Postgres() {
		query = `SELECT pg_database_size(current_database())`
	}
	err = db.Read(ctx, func(q Querier) error { return q.QueryRowContext(ctx, query).Scan(&size) })
	return size, err
}
