package storage

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/prometheus/client_golang/prometheus"
	"modernc.org/sqlite"
)

// counts holds a DB's metrics.
type counts struct {
	reads, writes       opStats
	unavailable, failed atomic.Uint64
}

// opStats is the count and total duration of an operation.
type opStats struct{ count, nanoseconds atomic.Uint64 }

// since records an operation. Defer it with the start time.
func (w *opStats) since(start time.Time) {
	w.count.Add(1)
	w.nanoseconds.Add(uint64(time.Since(start)))
}

// failure counts a database error. Application errors and constraint violations do not count.
func (c *counts) failure(err error) {
	var postgres *pgconn.PgError
	var file *sqlite.Error
	switch {
	case errors.Is(err, ErrUnavailable):
		c.unavailable.Add(1)
	case (errors.As(err, &postgres) || errors.As(err, &file)) && !IsDuplicate(err) && !IsForeignKeyViolation(err):
		c.failed.Add(1)
	}
}

// pingTimeout limits the health check during a scrape.
const pingTimeout = 2 * time.Second

var (
	upDesc = prometheus.NewDesc(
		"hubbub_database_up",
		"1 if the database responds and accepts writes, otherwise 0.",
		nil,
		nil,
	)
	fullDesc = prometheus.NewDesc(
		"hubbub_database_disk_full",
		"1 if writes fail for lack of space, otherwise 0.",
		nil,
		nil,
	)
	workDesc = prometheus.NewDesc(
		"hubbub_database_duration_seconds",
		"Duration of database reads and writes.",
		[]string{"kind"},
		nil,
	)
	errorsDesc = prometheus.NewDesc(
		"hubbub_database_errors_total",
		"Failed database operations, by cause: away (unreachable or read-only, as with a full disk) or failed.",
		[]string{"cause"},
		nil,
	)
)

// Describe implements [prometheus.Collector].
func (db *DB) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{upDesc, fullDesc, workDesc, errorsDesc} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (db *DB) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), pingTimeout)
	defer cancel()
	health := db.Health(ctx)
	for desc, is := range map[*prometheus.Desc]bool{upDesc: health.Up, fullDesc: health.Full} {
		value := 0.0
		if is {
			value = 1
		}
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value)
	}
	for kind, w := range map[string]*opStats{"read": &db.counts.reads, "write": &db.counts.writes} {
		to <- prometheus.MustNewConstSummary(workDesc, w.count.Load(), float64(w.nanoseconds.Load())/1e9, nil, kind)
	}
	for cause, n := range map[string]*atomic.Uint64{"away": &db.counts.unavailable, "failed": &db.counts.failed} {
		to <- prometheus.MustNewConstMetric(errorsDesc, prometheus.CounterValue, float64(n.Load()), cause)
	}
}
