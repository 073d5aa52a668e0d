package passkeys

import (
	"encoding/base64"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/service/user/accounts"
)

// fixedKey is an account core with a key.
type fixedKey struct{ Accounts }

func (fixedKey) Key() accounts.Key { return accounts.Key("secret") }

func TestChallengeIsValidOnceForItsPurpose(t *testing.T) {
	t.Parallel()
	now, s := time.Now(), New(Config{Accounts: fixedKey{}})
	otherNode := New(Config{Accounts: fixedKey{}})
	challenge := base64.RawURLEncoding.EncodeToString(otherNode.challenge("sign in", now))
	assert.False(t, s.consumeChallenge("add a passkey", challenge, now))
	assert.False(t, s.consumeChallenge("sign in", challenge, now.Add(ceremonyTimeout+time.Second)))
	assert.True(t, s.consumeChallenge("sign in", challenge, now))
	assert.False(t, s.consumeChallenge("sign in", challenge, now), "replayed")
}

func TestPasskeysRequireKnownHostName(t *testing.T) {
	t.Parallel()
	s := New(Config{
		Address: "https://voice.example/",
		Origins: func() []string { return []string{"https://club.example", "https://192.0.2.1"} },
	})
	for origin, want := range map[string]bool{
		"https://voice.example": true,
		"https://club.example":  true,
		"http://localhost:8080": true,
		"http://voice.example":  false,
		"https://other.example": false,
		"https://192.0.2.1":     false,
		"":                      false,
	} {
		assert.Equal(t, want, s.Available(origin), origin)
	}
}
