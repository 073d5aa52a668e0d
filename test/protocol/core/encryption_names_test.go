package core

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/signaling/client/e2ee"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestGoClientsVerifyNamesAsTheServerStoresThem(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	key := client.GenerateRoomKey()
	ada, bea := s.Guest(t, " Zoe\u0308 \u00a0A "), s.Member(t, "bea", nil)
	adasKeys, beasKeys := joinEncrypted(ada, key), joinEncrypted(bea, key)
	agreeOn := func(name string) (code string) {
		t.Helper()
		want := []e2ee.Member{
			{User: ada.Hello.User.ID, Name: name, Check: e2ee.NameVerified},
			{User: "bea", Name: bea.Hello.User.Name, Check: e2ee.NameVerified},
		}
		wait.Until(t, "both have verified "+name, func() bool {
			a, b := adasKeys.Status(), beasKeys.Status()
			code = a.Code
			return code != "" && code == b.Code && a.RenamedTo == "" && slices.EqualFunc(want, b.Members,
				func(x, y e2ee.Member) bool { return x.User == y.User && x.Name == y.Name && x.Check == y.Check })
		})
		return code
	}
	before := agreeOn(ada.Hello.User.Name)

	_, err := ada.Update(t.Context(), client.Change{Attributes: &map[string]string{"mood": "calm"}})
	require.NoError(t, err)
	renamed, err := ada.Update(t.Context(), client.Change{Name: new("Ada  L")})
	require.NoError(t, err)
	require.Equal(t, "calm", renamed.Attributes["mood"])
	require.NotEqual(t, before, agreeOn(renamed.Name))

	ada.MustChat("hello")
	m := testclient.Await(bea, "chat", func(client.Message) bool { return true })
	read, _ := beasKeys.Read(m)
	require.Equal(t, e2ee.Message{Text: e2ee.Text{Text: "hello"}, Name: renamed.Name, Check: e2ee.NameVerified}, read)
	m.User.Name = "Cem"
	_, _, ok := beasKeys.Open(m)
	require.False(t, ok)
}
