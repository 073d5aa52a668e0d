package cluster

import (
	"context"
	"net/http/httptrace"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// The owner node is paused. An unlock waits for it, and the host then locks the room on another node.
func TestRequestThatWaitedOnPausedOwnerUndoesNothing(t *testing.T) {
	t.Parallel()
	unlock := map[string]any{"room": "tea", "locked": false}
	for name, test := range map[string]struct {
		hostsNode int
		send      func(t *testing.T, host *testclient.Person) (hostNow *testclient.Person)
	}{
		"over a WebSocket": {send: func(t *testing.T, host *testclient.Person) *testclient.Person {
			t.Helper()
			_, err := host.Start("lock", unlock)
			require.NoError(t, err)
			host.Abort()
			return nil
		}},
		"over HTTP": {send: func(t *testing.T, host *testclient.Person) *testclient.Person {
			t.Helper()
			ctx, cancel := context.WithCancel(t.Context())
			ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
				WroteRequest: func(httptrace.WroteRequestInfo) { time.AfterFunc(100*time.Millisecond, cancel) },
			})
			admin := testclient.Token(t, "backend", testclient.Grants{"admin": true})
			require.ErrorIs(t, host.At.HTTPClient(admin).Call(ctx, "lock", unlock, nil), context.Canceled)
			return nil
		}},
		"over a link": {hostsNode: 1, send: func(t *testing.T, host *testclient.Person) *testclient.Person {
			t.Helper()
			host.MustCall("lock", unlock, nil)
			return host
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, clusterConfig{nodes: 2})
			owner, other := c.members[0], c.members[1]
			inside := []*person{c.joinWithoutMedia(t, owner, "tea", "ana"), c.joinWithoutMedia(t, other, "tea", "ben")}
			params := client.ConnectParams{Token: token(t, "host", "host")}
			host := c.members[test.hostsNode].endpoint().Connect(t, params).In("tea")
			require.NoError(t, host.Lock(wait.Context(t), true))
			awaitSaved(t, inside[0])
			require.Equal(t, owner, c.owner(t, "tea"))

			thaw := freeze(t, owner)
			params.Resume = host.Hello.Resume
			if host = test.send(t, host); host == nil {
				host = other.endpoint().Connect(t, params).In("tea")
			}
			wait.Until(t, "the other node is alone", other.isAlone)
			require.NoError(t, host.Lock(wait.Context(t), false))
			require.NoError(t, host.Lock(wait.Context(t), true))
			thaw()

			require.NoError(t, c.awaitConvergence())
			c.owner(t, "tea")
			awaitSaved(t, inside[0])
			for _, n := range c.members {
				testclient.WantError(t, n.member(t, "stranger").TryJoin("tea"), 403)
			}
		})
	}
}
