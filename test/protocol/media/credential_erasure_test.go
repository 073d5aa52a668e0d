package media

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/wait"
)

func TestCredentialsAreExportedAndErasedWithTheirIssuer(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	c := newClub(t, o.Server)
	c.owner.MustMakeRoom(tea, client.RoomSettings{})
	host, token := c.account(t, "hal")
	scenario.SetRole(c.owner, tea, host.User(), "host")
	key, link := streamKey(host), setLink(host, true)
	issued, err := host.SetDialIn(wait.Context(t), tea, true)
	require.NoError(t, err)

	export := request(t, o.Endpoint, http.MethodGet, "/v1/account/export", token, "").body
	assert.Regexp(t, `"broadcastKeys":\s*\[\s*\{\s*"room":\s*"tea"`, export)
	assert.Regexp(t, `"dialIn":\s*\[\s*\{\s*"room":\s*"tea"`, export)
	assert.NotContains(t, export, link)
	assert.NotContains(t, export, issued.PIN)

	host.MustCall("delete_account", object{"current": password}, nil)
	assert.Equal(t, http.StatusUnauthorized, streamStatus(t, o.Endpoint, key.Token))
	assert.Zero(t, count(t, o.DB, "broadcast_keys"))
	off := dialIn(c.owner)
	assert.True(t, off.PIN == "" && !off.Suspended)
}
