package core

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestGuestNeedsOnlyAName(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		p := s.Connect(t, client.ConnectParams{Name: "Ada", Client: &client.Agent{Name: "a test", Version: "1"}})
		h := p.Hello
		require.Equal(t, "Ada", h.User.Name)
		require.Regexp(t, `^[\pL\pN\-_.:]{1,64}$`, h.User.ID)
		require.NotContains(t, []string{h.Session, h.Resume, h.Node}, "")
		require.False(t, h.Resumed)
		require.Equal(t, time.Now().UnixMilli(), h.ServerTime)
		require.Equal(t, "[]", string(h.ICEServers))
		require.Equal(t, client.Limits{Text: 4000, Attributes: 1024, Slots: 2, RatePerSecond: 25}, h.Limits)
		require.True(t, h.Guests)
		require.Zero(t, h.Expires)
		require.Equal(t,
			client.Grants{Room: "*", Role: "speaker", Whisper: "any", Call: true, List: true, Rename: true},
			h.Grants)
		other := s.Guest(t, "Ada")
		require.NotEqual(t, h.User.ID, other.User())
		require.NotEqual(t, h.Session, other.Hello.Session)
		now, err := p.Ping(t.Context())
		require.NoError(t, err)
		require.Equal(t, time.Now().UnixMilli(), now)

		_, err = p.Connect(t.Context(), client.ConnectParams{Name: "Bea"})
		testclient.WantError(t, err, 409)
		p.WantOpen()
		nobody := s.MustDial(t)
		_, err = nobody.Connect(t.Context(), client.ConnectParams{})
		require.Error(t, err)
		nobody.MustConnect(client.ConnectParams{Name: "Ada"}) // the client may retry
	})
}

func TestUserAndRoomNamesAreValidated(t *testing.T) {
	inprocess.Test(t, scenario.Unlimited, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "👩‍💻 علي").In("tea")
		for name, code := range map[string]int{
			"A": 0, strings.Repeat("汉", 64): 0, strings.Repeat("😀", 64): 0, "Ada Lovelace": 0,
			strings.Repeat("x", 65): 400, strings.Repeat("汉", 65): 400, "\u200b": 400, "\u3164": 400, "Ada\u202e": 400,
			"\u2067Ada": 400,
		} {
			require.Equal(t, code, ada.ErrorCode("update", object{"name": name}), "%q", name)
			require.Equal(t, code, s.ConnectErrorCode(t, client.ConnectParams{Name: name}), "%q", name)
		}
		for room, code := range map[string]int{
			"汉语角": 0, "Привет": 0, "a-b_c.d:e9": 0, strings.Repeat("界", 64): 0,
			strings.Repeat("x", 65): 400, "": 400, "two words": 400, "a/b": 400, "a\nb": 400, "smile😀": 400, "*": 400,
		} {
			require.Equal(t, code, s.Guest(t, "Ada").ErrorCode("join", object{"room": room}), "%q", room)
		}
	})
}

func TestTokenIsHS256JWTWithKeyIDInKidOrIss(t *testing.T) {
	second := testclient.Key{ID: "second", Secret: "another secret of at least thirty-two bytes"}
	sign := func(t *testing.T, method jwt.SigningMethod, k testclient.Key, where string, claims jwt.MapClaims) string {
		t.Helper()
		all := jwt.MapClaims{
			"sub":    "李明",
			"name":   "Ada",
			"exp":    time.Now().Add(time.Hour).Unix(),
			"hubbub": testclient.Speaker(nil),
		}
		maps.Copy(all, claims)
		token := jwt.NewWithClaims(method, all)
		switch where {
		case "kid":
			token.Header["kid"] = k.ID
		case "iss":
			all["iss"] = k.ID
		}
		var secret any = []byte(k.Secret)
		if method == jwt.SigningMethodNone {
			secret = jwt.UnsafeAllowNoneSignatureType
		}
		signed, err := token.SignedString(secret)
		require.NoError(t, err)
		return signed
	}
	inprocess.Test(t, func(cfg *server.Config) {
		cfg.Keys = []identity.APIKey{scenario.APIKey, {ID: second.ID, Secret: second.Secret}}
	}, func(t *testing.T, s *inprocess.Server) {
		first, hour := testclient.TestKey, time.Now().Add(time.Hour).Unix()
		for name, c := range map[string]struct {
			token string
			code  int
		}{
			"kid":                   {sign(t, jwt.SigningMethodHS256, first, "kid", nil), 0},
			"iss":                   {sign(t, jwt.SigningMethodHS256, first, "iss", nil), 0},
			"second key":            {sign(t, jwt.SigningMethodHS256, second, "kid", nil), 0},
			"no key id":             {sign(t, jwt.SigningMethodHS256, first, "", nil), 401},
			"unknown key":           {sign(t, jwt.SigningMethodHS256, testclient.Key{ID: "third", Secret: first.Secret}, "kid", nil), 401},
			"secret of another key": {sign(t, jwt.SigningMethodHS256, testclient.Key{ID: first.ID, Secret: second.Secret}, "kid", nil), 401},
			"a clock ahead":         {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"nbf": time.Now().Add(5 * time.Second).Unix()}), 0},
			"a clock behind":        {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"exp": time.Now().Add(-5 * time.Second).Unix()}), 0},
			"for any audience":      {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"aud": "whoever"}), 0},
			"expired":               {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"exp": time.Now().Add(-time.Hour).Unix()}), 401},
			"not yet valid":         {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"nbf": hour}), 401},
			"alg none":              {sign(t, jwt.SigningMethodNone, first, "kid", nil), 401},
			"alg HS512":             {sign(t, jwt.SigningMethodHS512, first, "kid", nil), 401},
			"no sub":                {sign(t, jwt.SigningMethodHS256, first, "kid", jwt.MapClaims{"sub": ""}), 401},
			"garbage":               {"not a token", 401},
			"none":                  {"", 401},
		} {
			require.Equal(t, c.code, s.ConnectErrorCode(t, client.ConnectParams{Token: c.token, Name: "Guest"}), name)
		}
	})
}

func TestTokenSetsIdentityAndGrants(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ming := s.Member(t, "李明", testclient.Grants{"room": "tea", "role": "listener"})
		require.Equal(t, client.User{ID: "李明", Name: "Name of 李明"}, ming.Hello.User)
		require.False(t, ming.Hello.Guests || ming.Hello.Grants.Rename)
		testclient.WantError(t, ming.TryJoin("coffee"), 403)
		ming.In("tea")
		require.Equal(t, []string{"李明", "Name of 李明", "listener"},
			[]string{ming.Joined.Participant.User, ming.Joined.Participant.Name, ming.Joined.Participant.Role})
		for _, name := range []string{"Root", "Name of somebody else"} {
			require.Equal(t, 403, ming.ErrorCode("update", object{"name": name}))
		}
		ming.Abort()
		again := s.Connect(t, client.ConnectParams{Resume: ming.Hello.Resume, Name: "Root"})
		testclient.WantError(t, again.TryJoin("coffee"), 403)
		again.In("tea")
		require.Equal(t, 403, again.ErrorCode("update", object{"name": "Root"}))
		again.MustUpdate(client.Change{Name: &ming.Hello.User.Name})

		nameless := testclient.Sign(t, testclient.TestKey,
			jwt.MapClaims{"sub": "b", "exp": time.Now().Add(time.Hour).Unix(), "hubbub": testclient.Speaker(nil)})
		bea := s.Connect(t, client.ConnectParams{Token: nameless, Name: "Bea"}).In("tea")
		require.True(t, bea.Hello.Grants.Rename)
		require.Equal(t, "Bee", bea.MustUpdate(client.Change{Name: new("Bee")}).Name)
	})
}

func TestWhisperRoomAllowsUsersInTheSameRoomOnly(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		s.Member(t, "near", nil).In("tea")
		s.Member(t, "far", nil).In("coffee")
		s.Member(t, "lobby", nil)
		for _, c := range []struct {
			grant, to string
			code      int
		}{
			{"room", "near", 0}, {"room", "far", 403}, {"room", "lobby", 403}, {"none", "near", 403}, {"any", "far", 0},
			{"any", "lobby", 0},
		} {
			p := s.Member(t, "whisperer", testclient.Grants{"whisper": c.grant}).In("tea")
			require.Equal(t, c.code, p.ErrorCode("whisper", object{"to": c.to, "text": "psst"}), "%+v", c)
		}
		alone := s.Member(t, "alone", testclient.Grants{"whisper": "room"})
		require.Equal(t, 403, alone.ErrorCode("whisper", object{"to": "near", "text": "psst"}))
	})
}

func TestListingRequiresGrantExceptForOwnRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		p := s.Member(t, "plain", nil).In("tea")
		s.Member(t, "far", nil).In("coffee")
		lister := s.Guest(t, "Lou")
		users, err := p.Users(t.Context(), "tea")
		require.NoError(t, err)
		require.Equal(t, []client.OnlineUser{{ID: "plain", Name: "Name of plain", Room: "tea"}}, users)
		require.Equal(t, 403, p.ErrorCode("users", object{}))
		require.Equal(t, 403, p.ErrorCode("users", object{"room": "coffee"}))
		require.Equal(t, 403, p.ErrorCode("rooms", nil))

		users, err = lister.Users(t.Context(), "")
		require.NoError(t, err)
		require.ElementsMatch(t, []client.OnlineUser{
			{ID: "plain", Name: "Name of plain", Room: "tea"},
			{ID: "far", Name: "Name of far", Room: "coffee"},
			{ID: lister.User(), Name: "Lou"},
		}, users)
		rooms, err := lister.Rooms(t.Context())
		require.NoError(t, err)
		require.ElementsMatch(t,
			[]client.RoomSummary{{Name: "tea", Participants: 1}, {Name: "coffee", Participants: 1}}, rooms)
	})
}

func TestNewerDeviceReplacesParticipantWith4010(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		watcher := s.Member(t, "watcher", nil).In("tea")
		first := s.Member(t, "ada", nil).In("tea")
		second := s.Member(t, "ada", nil)
		elsewhere := s.Member(t, "ada", nil).In("coffee")
		first.WantOpen() // neither connecting nor joining another room replaces a participant
		second.In("tea")
		first.WantClosed(client.CloseReplaced)
		require.Equal(t, first.Joined.Participant, second.Joined.Participant)
		require.Len(t, second.Joined.Room.Participants, 2)
		require.Empty(t, testclient.Received[client.LeftEvent](watcher, "participant_left"))
		second.MustChat("still here")
		elsewhere.WantOpen()
	})
}

func TestSessionExpiresWithToken(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		witness := s.Member(t, "witness", nil).In("tea")
		end := time.Now().Add(8 * time.Second)
		until := func(user string) *person {
			return s.Connect(t, client.ConnectParams{Token: testclient.TokenUntil(t, user, end, testclient.Grants{"admin": true})}).
				In("tea")
		}
		ada, bea, away := until("ada"), until("bea"), until("cem")
		require.Equal(t, end.UnixMilli(), ada.Hello.Expires)
		again := s.Connect(t, client.ConnectParams{Resume: bea.Hello.Resume}).In("tea")
		require.Equal(t, end.UnixMilli(), again.Hello.Expires)
		away.Abort() // no grace period

		ada.WantClosed(client.CloseUnauthorized)
		require.Equal(t, end, time.Now())
		again.WantClosed(client.CloseUnauthorized)
		for _, p := range []*person{ada, again, away} {
			witness.WantLeft(p.ID())
			require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: p.Hello.Resume}))
		}
		require.Equal(t, end, time.Now())
	})
}

// TestClientWithoutRenewReconnectsWithNewToken covers older clients that do not support renew.
func TestClientWithoutRenewReconnectsWithNewToken(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		witness := s.Member(t, "witness", nil).In("tea")
		end := time.Now().Add(time.Minute)
		ada := s.Connect(t, client.ConnectParams{Token: testclient.TokenUntil(t, "ada", end, nil)}).In("tea")
		asked := testclient.Await(ada, "reconnect", func(client.ReconnectEvent) bool { return true })
		require.Equal(t, client.ReconnectEvent{Reason: "token", After: float64(time.Until(end).Milliseconds())}, asked)
		again := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume, Token: testclient.Token(t, "ada", nil)}).
			In("tea")
		ada.Abort()
		time.Sleep(time.Until(end.Add(time.Second)))
		again.WantOpen()
		require.Equal(t, ada.ID(), again.ID())
		require.Empty(t, testclient.Received[client.LeftEvent](witness, "participant_left"))

		// Reusing the token triggers no second reconnect request, and the session expires on time.
		bea := s.Connect(t, client.ConnectParams{Token: testclient.TokenUntil(t, "bea", time.Now().Add(7*time.Second), nil)}).
			In("tea")
		bea.WantClosed(client.CloseUnauthorized)
		require.Empty(t, testclient.Received[client.ReconnectEvent](bea, "reconnect"))
	})
}

func TestEarlierResumeTokenGetsRenewedGrantsOnAnotherNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
		ada := a.Member(t, "ada", testclient.Grants{"admin": true})
		_, err := ada.Renew(t.Context(), testclient.Token(t, "ada", nil))
		require.NoError(t, err)
		again := b.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume})
		require.True(t, again.Hello.Resumed)
		require.False(t, again.Hello.Grants.Admin)
	})
}

func TestRenewExtendsSession(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		witness := s.Member(t, "witness", nil).In("tea")
		end := time.Now().Add(8 * time.Second)
		ada := s.Connect(t, client.ConnectParams{Token: testclient.TokenUntil(t, "ada", end, testclient.Grants{"role": "host"})}).
			In("tea")
		for token, code := range map[string]int{
			testclient.Token(t, "bea", nil):                                 403,
			testclient.Token(t, "ada", testclient.Grants{"room": "coffee"}): 403,
			"no token": 401,
		} {
			_, err := ada.Renew(t.Context(), token)
			testclient.WantError(t, err, code)
		}
		renewed, err := ada.Renew(t.Context(), testclient.Token(t, "ada", nil))
		require.NoError(t, err)
		require.Equal(t, time.Now().Add(time.Hour).UnixMilli(), renewed.Expires)
		require.Equal(t, "speaker", renewed.Grants.Role)
		for _, p := range []*person{witness, ada} { // the new token's grants apply immediately
			testclient.Await(p, "participant_updated", func(e client.ParticipantEvent) bool {
				return e.Participant.ID == ada.ID() && e.Participant.Role == "speaker"
			})
		}
		time.Sleep(time.Until(end.Add(time.Second)))
		ada.WantOpen()
		ada.Abort()
		again := s.Connect(t, client.ConnectParams{Resume: renewed.Resume}).In("tea")
		require.Equal(t, ada.ID(), again.ID())

		// A new connection may present both a resume token and an access token.
		again.Abort()
		third := s.Connect(
			t,
			client.ConnectParams{
				Resume: again.Hello.Resume,
				Token:  testclient.Token(t, "ada", testclient.Grants{"list": true}),
			},
		)
		require.True(t, third.Hello.Resumed && third.Hello.Grants.List)
		require.Equal(t, ada.ID(), third.In("tea").ID())
		other := s.Connect(t, client.ConnectParams{Resume: third.Hello.Resume, Token: testclient.Token(t, "bea", nil)})
		require.False(t, other.Hello.Resumed)
		require.Equal(t, "bea", other.User())
	})
}
