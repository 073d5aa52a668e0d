package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Password is the password of every account.
const Password = "correct horse"

// Club is a server with open registration and an owner.
type Club struct {
	*inprocess.Server

	Owner *testclient.Person
}

// NewClub signs the first owner up, and opens registration.
func NewClub(t *testing.T, s *inprocess.Server) Club {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	c := Club{s, s.Owner(t, link)}
	c.Owner.MustCall("change_server", map[string]any{"registration": "open"}, nil)
	return c
}

// SignUp signs a user up, and returns their session and device token.
func (c Club) SignUp(t *testing.T, login string) (*testclient.Person, string) {
	t.Helper()
	in, err := c.HTTPClient("").
		SignUp(wait.Context(t), client.NewAccount{Login: login, Password: Password, Name: login})
	require.NoError(t, err)
	return c.Connect(t, client.ConnectParams{Token: in.Token}), in.Token
}
