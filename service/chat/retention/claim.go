package retention

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
)

// claimRow names the row in the table of settings that has the period and the time of the last sweep, as "DAYS MILLIS".
const claimRow = "retention sweep"

// claim returns the period to enforce. It is [accountdb.Forever] if there is none, or if a node has swept with the same
// period within half an interval.
func claim(ctx context.Context, db *storage.DB) (days int, err error) {
	err = db.Write(ctx, func(q storage.Querier) error {
		if err := db.Serialize(ctx, q, claimRow); err != nil {
			return err
		}
		if days, err = accountdb.Retention(ctx, q); err != nil {
			return err
		}
		if days == accountdb.Forever { // so that the same period applies immediately if it is set again
			_, err := q.ExecContext(ctx, `DELETE FROM settings WHERE name = $1`, claimRow)
			return err
		}
		last, err := storage.One[string](ctx, q, `SELECT COALESCE((SELECT value FROM settings WHERE name = $1), '')`,
			claimRow)
		if err != nil {
			return err
		}
		var lastDays int
		var lastAt int64
		_, _ = fmt.Sscan(last, &lastDays, &lastAt) // both are 0 before the first sweep
		if lastDays == days && time.Since(time.UnixMilli(lastAt)).Abs() < interval/2 {
			days = accountdb.Forever
			return nil
		}
		return storeClaim(ctx, q, days)
	})
	if err != nil {
		return accountdb.Forever, fmt.Errorf("claim the sweep: %w", err)
	}
	return days, nil
}

func storeClaim(ctx context.Context, q storage.Querier, days int) error {
	_, err := q.ExecContext(ctx,
		`INSERT INTO settings (name, value) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = excluded.value`,
		claimRow, fmt.Sprint(days, time.Now().UnixMilli()))
	return err
}
