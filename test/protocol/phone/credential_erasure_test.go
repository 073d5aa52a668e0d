package phone

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/wait"
)

func TestCredentialsAreExportedAndErasedWithTheirIssuer(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	c := scenario.NewClub(t, o.Server)
	c.Owner.MustMakeRoom(tea, client.RoomSettings{})
	host, token := c.SignUp(t, "hal")
	scenario.SetRole(c.Owner, tea, host.User(), "host")
	key, link := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
	issued, err := host.SetDialIn(wait.Context(t), tea, true)
	require.NoError(t, err)

	export := broadcasts.Request(t, o.Endpoint, http.MethodGet, "/v1/account/export", token, "").Body
	assert.Regexp(t, `"broadcastKeys":\s*\[\s*\{\s*"room":\s*"tea"`, export)
	assert.Regexp(t, `"dialIn":\s*\[\s*\{\s*"room":\s*"tea"`, export)
	assert.NotContains(t, export, link)
	assert.NotContains(t, export, issued.PIN)

	host.MustCall("delete_account", object{"current": scenario.Password}, nil)
	assert.Equal(t, http.StatusUnauthorized, broadcasts.StreamStatus(t, o.Endpoint, key.Token))
	assert.Zero(t, database.Count(t, o.DB, "broadcast_keys"))
	off := dialIn(c.Owner)
	assert.True(t, off.PIN == "" && !off.Suspended)
}
