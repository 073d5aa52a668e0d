package compatibility

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

// probeTokens connects with access tokens that differ from an ordinary one in a claim. nil omits it.
func probeTokens(t *testing.T, b binary, o *observer) {
	s, key := b.start(t), "key:"+testclient.TestKey.ID
	for name, claims := range map[string]jwt.MapClaims{
		"the usual claims":              {},
		"no exp":                        {"exp": nil},
		"a distant exp":                 {"exp": time.Now().AddDate(50, 0, 0).Unix()},
		"a fractional exp":              {"exp": float64(time.Now().Add(time.Hour).Unix()) + 0.5},
		"iat, nbf and jti":              {"iat": 1, "nbf": 1, "jti": "1"},
		"an audience":                   {"aud": "elsewhere"},
		"an issuer":                     {"iss": "backend"},
		"an unknown claim":              {"plan": "gold"},
		"no name":                       {"name": nil},
		"a long name":                   {"name": strings.Repeat("汉", 64)},
		"spaces in the name":            {"name": " Ada  Lovelace "},
		"no grants":                     {"hubbub": nil},
		"empty grants":                  {"hubbub": object{}},
		"an unknown grant":              {"hubbub": object{"room": "*", "fly": true}},
		"one room as host":              {"hubbub": object{"room": "tea", "role": "host", "whisper": "room"}},
		"a listener's grants":           {"hubbub": object{"room": "*", "role": "listener", "whisper": "none"}},
		"a long sub":                    {"sub": strings.Repeat("x", 64)},
		"a Chinese sub":                 {"sub": "李明"},
		"punctuation in sub":            {"sub": "a-b_c.d:e"},
		"an account's form of sub":      {"sub": strings.Repeat("a", 26)},
		"sub guest-1":                   {"sub": "guest-1"},
		"sub phone:1":                   {"sub": "phone:1"},
		"sub stream:1":                  {"sub": "stream:1"},
		"sub group:1":                   {"sub": "group:1"},
		"sub key:1":                     {"sub": "key:1"},
		"an API key's sub":              {"sub": key},
		"an API key's sub, and `admin`": {"sub": key, "hubbub": object{"room": "*", "admin": true}},
	} {
		all := jwt.MapClaims{
			"sub": "ada", "name": "Ada", "exp": time.Now().Add(time.Hour).Unix(), "hubbub": testclient.Speaker(nil),
		}
		maps.Copy(all, claims)
		maps.DeleteFunc(all, func(_ string, value any) bool { return value == nil })
		code := s.ConnectErrorCode(t,
			client.ConnectParams{Token: testclient.Sign(t, testclient.TestKey, all), Name: "Ada"})
		o.note("token with "+name, "accepted", code == 0)
	}
}
