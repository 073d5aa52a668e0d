package user

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

type banDetails struct {
	CreatedAt    int64
	By           *client.User
	Name, Reason string
}

func TestServerBansSayWhoWhenAndWhy(t *testing.T) {
	ownedOnEachDatabase(t, func(t *testing.T, s *accountServer, owner *person) {
		mod, cy := s.staff(owner, "mod", "moderator"), s.reader(owner, "cy").User()
		banOfAccount := func() *banDetails {
			var found struct{ Accounts []struct{ Ban *banDetails } }
			mod.MustCall("accounts", object{"search": "cy"}, &found)
			return found.Accounts[0].Ban
		}
		ban := func(reason string) object { return object{"users": []string{cy}, "reason": reason} }

		for _, reason := range []string{"two\nlines", strings.Repeat("x", 201)} {
			require.Equal(t, 400, mod.ErrorCode("ban_accounts", ban(reason)))
		}
		require.Nil(t, banOfAccount())

		mod.MustCall("ban_accounts", ban("Spam"), nil)
		first := banOfAccount()
		require.Equal(t, []string{mod.User(), "Spam"}, []string{first.By.ID, first.Reason})
		require.NotEmpty(t, first.By.Name)
		require.WithinDuration(t, time.Now(), time.UnixMilli(first.CreatedAt), time.Minute)
		owner.MustCall("ban_accounts", ban("Again"), nil)
		require.Equal(t, first, banOfAccount(), "a repeated ban keeps the details")

		owner.MustCall("change_person", object{"user": cy, "state": "active"}, nil)
		require.Nil(t, banOfAccount())
		owner.MustCall("change_person", object{"user": cy, "state": "disabled"}, nil)
		second := banOfAccount()
		require.Equal(t, []string{owner.User(), ""}, []string{second.By.ID, second.Reason})

		mod.MustCall("ban_user", object{"user": "troll", "name": "Tom", "reason": "Insults"}, nil)
		var listed struct{ Bans []banDetails }
		owner.MustCall("banned_users", object{}, &listed)
		troll := listed.Bans[0]
		require.Equal(t, []string{"Tom", "Insults", mod.User()}, []string{troll.Name, troll.Reason, troll.By.ID})
	})
}
