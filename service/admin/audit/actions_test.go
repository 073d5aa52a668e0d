package audit

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
)

// TestEveryActionCanBeExported keeps the list of actions complete.
func TestEveryActionCanBeExported(t *testing.T) {
	t.Parallel()
	labels := regexp.MustCompile(`(?m)^    "([a-z_]+\.[a-z_]+)`).
		FindAllStringSubmatch(logcapture.File(t, "../../../web/app/src/i18n/en/audit.ts"), -1)
	require.NotEmpty(t, labels)
	for _, label := range labels {
		assert.NoError(t, CheckAction(label[1]))
	}
}

func TestUnknownActionIsRefused(t *testing.T) {
	t.Parallel()
	require.NoError(t, CheckAction(""))
	require.NoError(t, CheckAction("sign_in"))
	require.ErrorContains(t, CheckAction("signin"), "server, sign_in, user")
	require.ErrorContains(t, CheckAction("sign_in.fail"), "failed, succeeded")
}
