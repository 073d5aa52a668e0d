package accounts

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// A rename or sign-out races with a node's read of the previous state.
func TestReadGuardDiscardsStaleRead(t *testing.T) {
	t.Parallel()
	var r readGuard
	stored, read, applied := "Ada", "", []string{}
	err := r.do(func() error {
		if read = stored; stored == "Ada" {
			stored = "Countess"
			r.invalidate()
		}
		return nil
	}, func() { applied = append(applied, read) })
	require.NoError(t, err)
	require.Equal(t, []string{"Countess"}, applied)
	require.ErrorIs(t, r.do(func() error { return io.EOF }, func() { t.Error("nothing was read") }), io.EOF)
}
