package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

func TestSignedOutDeviceCannotResumeTheSessionOfALostNode(t *testing.T) {
	inprocess.TestNode(t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
			first, lost := m.join("first"), m.join("lost")
			link, err := first.Node.FirstOwner(t.Context())
			require.NoError(t, err)
			owner := first.Owner(t, link)
			in, err := lost.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
			require.NoError(t, err)
			resume := client.ConnectParams{
				Resume: lost.Connect(t, client.ConnectParams{Token: in.Token}).In("tea").Hello.Resume,
			}
			first.Guest(t, "Gus").In("tea")
			network.Split(map[string]int{"lost": 1})
			time.Sleep(10 * time.Second)
			require.True(t, first.Connect(t, resume).Hello.Resumed)

			owner.MustCall("sign_out_others", nil, nil)
			_, err = first.MustDial(t).Connect(t.Context(), resume)
			require.Equal(t, client.CloseUnauthorized, client.CloseCode(err), "%v", err)
		})
}

func TestMissedSignOutEndsSessionsWithoutTheDatabase(t *testing.T) {
	inprocess.TestNode(t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
			first, away := m.join("first"), m.join("away")
			link, err := first.Node.FirstOwner(t.Context())
			require.NoError(t, err)
			owner := first.Owner(t, link)
			in, err := away.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
			require.NoError(t, err)
			stolen := away.Connect(t, client.ConnectParams{Token: in.Token}).In("tea")
			network.Split(map[string]int{"away": 1})
			time.Sleep(10 * time.Second)

			owner.MustCall("sign_out_others", nil, nil)
			m.table = "accounts"
			m.outage()
			network.Split(nil)
			wait.Receive(t, "the session ends", stolen.Done())
			require.NotZero(
				t,
				away.ConnectErrorCode(t, client.ConnectParams{Token: in.Token, Resume: stolen.Hello.Resume}),
			)
		})
}
