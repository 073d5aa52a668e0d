package accounts

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"
)

// Invitations that earlier releases signed must stay valid.
func TestKeyDerivationIsStable(t *testing.T) {
	t.Parallel()
	require.Equal(t, "c65aeb71d8002e29b1e788d9529d9a2cc2641e21c77c573fed721b2c20594714",
		hex.EncodeToString(Key("secret").Sign("invitation to a room", nil)))
	_, err := Key(nil).Cipher("refresh tokens")
	require.Error(t, err, "the key has not been loaded")
}
