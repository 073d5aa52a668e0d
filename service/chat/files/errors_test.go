package files

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

func TestFullStorageIsNotBlamedOnTheUser(t *testing.T) {
	t.Parallel()
	for cause, server := range map[error]bool{blob.ErrFull: true, syscall.ENOSPC: true, filedb.ErrQuota: false} {
		var refusal *wire.Error
		require.ErrorAs(t, new(Files).toProtocolError(fmt.Errorf("store file: %w", cause)), &refusal)
		assert.Equal(t, wire.ErrorData{Reason: "storage_full", ServerFull: server}, refusal.Data, cause)
	}
}
