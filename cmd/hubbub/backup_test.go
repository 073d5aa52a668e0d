package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
)

func TestBackedUpKeyKeepsItsComma(t *testing.T) {
	t.Parallel()
	const secret = "0123456789abcdef0123456789abcdef"
	cfg, problems := settings.Values{"api-key": "app:" + secret + `\,x`}.Parse()
	require.Empty(t, problems)
	files, err := settingsFiles("", cfg, nil, nil)
	require.NoError(t, err)
	assert.Equal(t, settings.EnvironmentLine("api-key", "app:"+secret+`\,x`), files[environmentFile])
}
