package main

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
)

func TestRemoteNamesTheCauseOfAnError(t *testing.T) {
	t.Parallel()
	require.EqualError(t, (&remoteCommand{For: 2 * time.Minute}).Validate(),
		"--for is 2m0s, must be from 100ms to 1m0s")
	require.Error(t, (&remoteCommand{}).Validate())
	require.NoError(t, (&remoteCommand{For: time.Minute}).Validate())

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteError(w, wire.Conflict("you cannot speak: you are deafened"))
	}))
	defer server.Close()
	press := &remoteCommand{URL: server.URL, For: time.Second}
	require.EqualError(t, press.send(t.Context(), "press"), "press: you cannot speak: you are deafened")
}
