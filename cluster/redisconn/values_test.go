package redisconn_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster/redisconn"
	"hubbub/test/helpers/redis"
)

func TestValuesAreSharedByNodesWithTheSameKey(t *testing.T) {
	url := redis.Start(t).URL()
	open := func(keys ...string) *redisconn.Values {
		secrets := make([][]byte, len(keys))
		for i, key := range keys {
			secrets[i] = []byte(key)
		}
		v, err := redisconn.NewValues(redis.Open(t, url), secrets...)
		require.NoError(t, err)
		return v
	}
	one, other, stranger := open("a key"), open("a key"), open("another key")
	requireValue := func(v *redisconn.Values, want, whose string) {
		t.Helper()
		got, err := v.Load(t.Context(), "certificate")
		require.NoError(t, err)
		require.Equal(t, want, string(got), whose)
	}
	requireValue(one, "", "before it is there")
	require.NoError(t, one.Save(t.Context(), "certificate", []byte("secret")))
	requireValue(other, "secret", "the other node")
	requireValue(stranger, "", "who has another key")

	// Rotate the key as in docs/operate/cluster/setup.md. Loading with both keys re-encrypts the value for nodes that have only the
	// new one.
	for _, keys := range [][]string{{"a key", "new"}, {"new", "a key"}, {"new"}} {
		requireValue(open(keys...), "secret", strings.Join(keys, " and "))
	}
	requireValue(one, "", "who has the old key alone")

	lock := func(v *redisconn.Values, want bool, when string) (release func()) {
		t.Helper()
		release, ok, err := v.Lock(t.Context(), "order", time.Minute)
		require.NoError(t, err)
		require.Equal(t, want, ok, when)
		return release
	}
	release := lock(one, true, "at first")
	lock(other, false, "while another node has it")
	release()
	lock(other, true, "after its release")
	release() // of a lock that another node now holds
	lock(one, false, "after a release by who has it no more")
}
