package broadcast

import (
	"context"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/testaccess"
)

const (
	testKey  = streamKeyPrefix + "secret"
	testLink = listenLinkPrefix + "secret"
)

// fakeCatalog has no persistent rooms, and admits everyone.
type fakeCatalog struct{ Catalog }

func (fakeCatalog) Find(string) (roomdb.Room, bool)                     { return roomdb.Room{}, false }
func (fakeCatalog) Admit(string, identity.Identity, netip.Prefix) error { return nil }

// fakeState is a room with testKey and testLink.
type fakeState struct {
	RoomState

	banned bool
	outage error
}

func (s fakeState) BroadcastKeys(context.Context, string) ([]room.BroadcastKey, error) {
	return []room.BroadcastKey{{ID: "1", Secret: hashOf(testKey)}, {ID: room.ListenLinkID, Secret: testLink}}, s.outage
}

func serviceWith(state fakeState) *Service {
	s := &Service{cfg: Config{
		Catalog: fakeCatalog{},
		State:   state,
		Access: testaccess.Guard(func(f *access.Facts) {
			if state.banned {
				f.Room = func(string, caller.Viewer) access.Standing {
					return access.Standing{Role: policy.Speaker, Restrictions: policy.RoomBan}
				}
			}
		}),
		Grants:      grants.New(context.Background(), grants.Config{Access: testaccess.Guard()}),
		CheckBan:    func(identity.Identity) error { return nil },
		JoinRequest: func(string, identity.Identity, netip.Prefix) room.JoinRequest { return room.JoinRequest{} },
	}}
	s.keys = &keyStore{cfg: &s.cfg}
	return s
}

func TestKeysStreamAndLinksListen(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		token     string
		publishes bool
		want      int
	}{
		"key streams":  {testKey, true, 0},
		"link listens": {testLink, false, 0},
		"key listens":  {testKey, false, 403},
		"link streams": {testLink, true, 403},
		"unknown key":  {testKey + "x", true, 401},
		"unknown link": {testLink + "x", false, 401},
		"no token":     {"", false, 401},
	} {
		code, c := 0, credential{room: "tea", token: tc.token, publishes: tc.publishes}
		if _, err := serviceWith(fakeState{}).authorize(t.Context(), c, policy.Stream); err != nil {
			code = objects.ErrorOf(err).Code
		}
		assert.Equal(t, tc.want, code, name)
	}
}

func TestBanEndsStreamButOutageDoesNot(t *testing.T) {
	t.Parallel()
	g := grant{credential: credential{room: "tea", token: testKey, publishes: true}}
	err := serviceWith(fakeState{banned: true}).recheck(t.Context(), g)
	require.Error(t, err)
	require.True(t, objects.ErrorOf(err).Data.Banned)
	require.NoError(t, serviceWith(fakeState{outage: storage.ErrUnavailable}).recheck(t.Context(), g))
}

func TestGrantEndsAtExpiryAndDismissal(t *testing.T) {
	t.Parallel()
	s := serviceWith(fakeState{})
	admit := func() grant {
		g, err := s.authenticate(t.Context(), credential{room: "tea", token: testKey, publishes: true})
		require.NoError(t, err)
		return g
	}
	running, expired := admit(), admit()
	expired.who.Expires = time.Now().Add(-time.Second)
	require.ErrorContains(t, s.recheck(t.Context(), expired), "expired")

	s.Dismiss("another user")
	require.NoError(t, s.recheck(t.Context(), running))
	s.Dismiss(running.who.User.ID)
	require.ErrorContains(t, s.recheck(t.Context(), running), "revoked")
	require.NoError(t, s.recheck(t.Context(), admit()))
}
