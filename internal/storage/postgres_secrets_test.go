package storage

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPostgresURLErrorsHidePasswords(t *testing.T) {
	t.Parallel()
	for _, url := range []string{
		"postgres://127.0.0.1/db?password=SECRET&sslmode=wrong",
		"postgres://127.0.0.1/db?sslpassword=SECRET&connect_timeout=x",
		"postgres://user:SECRET@127.0.0.1/db?sslmode=wrong", "postgres://127.0.0.1:1/SECRET@127.0.0.1/db",
	} {
		_, err := Open(t.Context(), Location{Postgres: url}, slog.New(slog.DiscardHandler))
		require.Error(t, err, url)
		require.NotContains(t, err.Error(), "SECRET", url)
	}
}
