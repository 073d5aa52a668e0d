package timeouts

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/user/directory"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testaccess"
	"hubbub/test/helpers/testrecords"
)

// fakeDirectory has the connected users.
type fakeDirectory map[string]directory.Connection

func (d fakeDirectory) Connected(context.Context, ...string) map[string]directory.Connection {
	return d
}

func (fakeDirectory) AddressesOf(context.Context, string) []string { return nil }

func (fakeDirectory) Names(context.Context, caller.Caller, ...string) (map[string]string, error) {
	return nil, wire.NotFound("user not found")
}

func TestGuestTimeoutExtendsToLaterGuestsOfTheNetwork(t *testing.T) {
	t.Parallel()
	const network = "192.0.2.1/32"
	guard := testaccess.Guard()
	s := &Service{cfg: Config{
		RankOf:  guard.RankOf,
		DB:      database.Open(t, storage.Location{Memory: true}),
		Records: testrecords.New(t),
		Users:   fakeDirectory{"guest": {Network: network}, "host": {Moderator: true}},
		Log:     slog.New(slog.DiscardHandler),
	}}
	set := func(user string, ms int) error {
		moderator := caller.Caller{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", true), Guard: guard}
		cont, err := s.set(t.Context(), moderator, timeoutParams{User: user, Duration: ms})
		if err == nil {
			_, err = cont()
		}
		return err
	}
	require.ErrorContains(t, set("host", 600_000), "server moderators are exempt")
	require.ErrorContains(t, set("unknown", 600_000), "not found")
	require.NoError(t, set("guest", 600_000))

	earlier, later := time.Now().Add(-time.Hour), time.Now().Add(time.Second)
	for _, c := range []struct {
		user, network string
		since         time.Time
		want          bool
	}{
		{"guest", "", earlier, true},
		{"later guest", network, later, true},
		{"earlier guest", network, earlier, false},
		{"guest elsewhere", "192.0.2.2/32", later, false},
		{"account", network, time.Time{}, false},
	} {
		assert.Equal(t, c.want, Of(s.cfg.Records, c.user, c.network, c.since).Until != 0, c.user)
	}
	require.NoError(t, set("guest", 0))
	require.Zero(t, Of(s.cfg.Records, "later guest", network, later))
}
