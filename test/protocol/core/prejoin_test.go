package core

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// A user who may not join gets the error that join would return.
func TestPreJoinHidesInaccessibleRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("small", client.RoomSettings{Limit: new(2)})
		s.Member(t, "ben", nil).In("small")
		s.Member(t, "cleo", nil).In("small")
		inside := s.From("203.0.113.1").Guest(t, "Inside").In("court")
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("court")
		rude := s.From("203.0.113.2").Guest(t, "Rude").In("court")
		host.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
		require.NoError(t, host.Lock(t.Context(), true))
		inside.MustLeave()

		for name, c := range map[string]struct {
			address, token, room string
			code                 int
			locked               bool
		}{
			"a locked room":                     {"203.0.113.3", "", "court", 403, true},
			"banned":                            {"203.0.113.2", "", "court", 403, false},
			"full":                              {"203.0.113.3", "", "small", 507, false},
			"another room's token":              {"203.0.113.3", testclient.Token(t, "dan", testclient.Grants{"room": "elsewhere"}), "small", 403, false},
			"a user who may enter locked rooms": {"203.0.113.3", testclient.Token(t, "boss", testclient.Grants{"role": "host"}), "court", 0, false},
			"a former participant":              {"203.0.113.3", inside.Hello.Guest, "court", 0, false},
			"a participant of the full room":    {"203.0.113.3", testclient.Token(t, "ben", nil), "small", 0, false},
		} {
			seen, err := s.From(c.address).HTTPClient(c.token).Door(t.Context(), c.room)
			if c.code == 0 {
				require.NoError(t, err, name)
				require.Positive(t, seen.Participants, name)
				continue
			}
			testclient.WantError(t, err, c.code)
			var refused *client.Error
			require.ErrorAs(t, err, &refused, name)
			require.Equal(t, c.locked, refused.Locked, name)
			require.Empty(t, seen, name)
		}
		s.Connect(t, client.ConnectParams{Name: "Again", Guest: inside.Hello.Guest}).In("court")
		_, err := s.Another(t, scenario.TokensOnly).HTTPClient("").Door(t.Context(), "court")
		testclient.WantError(t, err, 401)
	})
}

func TestPreJoinMatchesCaseAndWidthVariants(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("reading-room", client.RoomSettings{Title: new("Reading room")})
		ada.MustMakeRoom("secret", client.RoomSettings{Enter: new("invited")})
		for _, room := range []string{"Tea", "TEA", "TEA", "café"} {
			s.Guest(t, "Ben").In(room)
		}
		time.Sleep(2 * time.Second) // the room list is cached for up to a second
		for asked, want := range map[string]string{
			"tea": "TEA", "Tea": "Tea", "ｔｅａ": "TEA", "Reading-Room": "reading-room", "CAFE\u0301": "café",
			"Secret": "Secret", "cafe": "cafe", "teas": "teas",
		} {
			seen, err := s.HTTPClient("").Door(t.Context(), asked)
			require.NoError(t, err)
			require.Equal(t, want, seen.Room, asked)
		}
		seen, err := s.HTTPClient("").Door(t.Context(), "READING-ROOM")
		require.NoError(t, err)
		require.Equal(t, client.OutsideView{Room: "reading-room", Title: "Reading room", People: []client.User{}}, seen)
	})
}

func TestLobbyListsAccessiblePersistentRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		for name, settings := range map[string]client.RoomSettings{
			"open": {Title: new("Open house"), Topic: new("tea")}, "empty": {}, "full": {Limit: new(1)},
			"members": {Enter: new("members")},
			"invited": {Enter: new("invited")}, "locked": {}, "fullest": {},
		} {
			ada.MustMakeRoom(name, settings)
			if name != "empty" {
				s.Member(t, "ada", nil).In(name)
			}
		}
		ben := s.From("203.0.113.1").Guest(t, "Ben").In("fullest")
		s.Guest(t, "Cleo").In("passing")
		require.NoError(t, s.Member(t, "ada", nil).In("locked").Lock(t.Context(), true))
		lobby := func(address, token string) string {
			time.Sleep(2 * time.Second)
			seen, err := s.From(address).HTTPClient(token).Lobby(t.Context())
			require.NoError(t, err)
			names := make([]string, len(seen))
			for i, r := range seen {
				if names[i] = r.Room; r.Room == "open" {
					require.Equal(
						t,
						client.OutsideView{
							Room:         "open",
							Title:        "Open house",
							Topic:        "tea",
							Participants: 1,
							People:       []client.User{ada.Hello.User},
						},
						r,
					)
				}
			}
			return strings.Join(names, " ")
		}
		for want, token := range map[string]string{
			"fullest open":                        "",
			"fullest members open":                testclient.Token(t, "ben", testclient.Grants{"list": true}),
			"fullest invited locked members open": testclient.Token(t, "ada", testclient.Grants{"list": true}),
			"invited":                             testclient.Token(t, "ben", testclient.Grants{"room": "invited"}),
		} {
			require.Equal(t, want, lobby("203.0.113.9", token))
		}
		require.Empty(t, lobby("203.0.113.9", testclient.Token(t, "ben", nil)), "without the list grant")
		require.Empty(t, lobby("203.0.113.9", testclient.Token(t, "ben", testclient.Grants{"room": "passing"})))
		s.Member(t, "ada", nil).In("fullest").MustModerate(client.Order{Participant: ben.ID(), Action: "ban"})
		require.Equal(t, "open", lobby("203.0.113.1", ""), "the room is hidden from banned users")
	})
}

func TestPreJoinIsRateLimited(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		var err error
		looks := 0
		for ; err == nil; looks++ {
			_, err = s.From("203.0.113.1").HTTPClient("").Lobby(t.Context())
		}
		testclient.WantError(t, err, 429)
		require.Equal(t, 101, looks)
		_, err = s.From("203.0.113.2").HTTPClient("").Door(t.Context(), "tea")
		require.NoError(t, err)
	})
}
