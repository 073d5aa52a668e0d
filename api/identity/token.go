package identity

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"hubbub/internal/policy"
	"hubbub/room"
)

// APIKey signs access tokens.
type APIKey struct {
	ID     string
	Secret string
}

// minSecret is the minimum secret length in bytes, equal to the hash size (RFC 7518, section 3.2). Anyone with a token
// can brute-force the secret offline.
const minSecret = 32

// UnmarshalText parses ID:SECRET. The secret may contain colons and never appears in errors.
func (k *APIKey) UnmarshalText(text []byte) error {
	id, secret, found := strings.Cut(string(text), ":")
	switch {
	case !found:
		return errors.New("API key must have the form ID:SECRET: no colon")
	case id == "" || secret == "":
		return errors.New("API key must have the form ID:SECRET, neither of them empty")
	}
	if len(secret) < minSecret {
		return fmt.Errorf(
			"API key %q has %d bytes, at least %d are needed: generate one with `openssl rand -hex 32`",
			id, len(secret), minSecret)
	}
	*k = APIKey{ID: id, Secret: secret}
	return nil
}

// WhisperScope limits whom a user may whisper to.
type WhisperScope string

// Whisper scopes. A token without one allows no whispers.
const (
	WhisperNone WhisperScope = "none"
	WhisperRoom WhisperScope = "room" // users in the same room
	WhisperAny  WhisperScope = "any"
)

// Grants is a token's "hubbub" claim: its permissions. The zero value only allows connecting.
type Grants struct {
	Room    string       `json:"room,omitempty"` // a room name, or "*" for any
	Role    room.Role    `json:"role,omitempty"` // speaker if empty
	Whisper WhisperScope `json:"whisper,omitempty"`
	Call    bool         `json:"call,omitempty"`
	List    bool         `json:"list,omitempty"`
	Admin   bool         `json:"admin,omitempty"`
	Also    string       `json:"also,omitempty"` // a second room, to which a host has moved a guest
	// Contacts limits whom the user may call, whisper to or message: user IDs, or prefixes that end with "*". nil is no
	// limit, and an empty list is nobody. The pointer keeps Grants comparable.
	Contacts *[]string `json:"contacts,omitempty"`
	// Confined opts into narrower rights: Admin covers only Room, the host role for "*" covers no private room, and the
	// user's invitations expire with the token.
	Confined bool `json:"confined,omitempty"`
	// Agent makes the user a voice agent, who may exchange audio as PCM.
	Agent bool `json:"agent,omitempty"`
	// Issued is when a client created this invitation, in Unix milliseconds; in a persistent room, the time of the last
	// decision before that. It is 0 in tokens signed by the operator, a backend or an earlier release.
	Issued int64 `json:"issued,omitempty"`
	// By is who created this invitation. If that was an invited guest, Via is who began the chain.
	By  policy.Issuer `json:"by,omitzero"`
	Via policy.Issuer `json:"via,omitzero"`
	// ID identifies an invitation. It is derived from the token, so that those of earlier releases have one too.
	ID string `json:"id,omitempty"`
	// Created is when an invitation was signed, in Unix milliseconds, or 0 for one of an earlier release.
	Created int64 `json:"created,omitempty"`
	// NotPrivate keeps an invitation from opening a private room, unless a host keeps it. Its issuer has not chosen the room's readers.
	NotPrivate bool `json:"notPrivate,omitempty"`
	// From is the ID of Via's invitation.
	From string `json:"from,omitempty"`
}

// guestGrants apply to clients without a token.
var guestGrants = Grants{Room: "*", Role: room.Speaker, Whisper: WhisperAny, Call: true, List: true}

// MayEnter reports whether the grants allow joining the room.
func (g Grants) MayEnter(name string) bool {
	return g.Room == "*" || g.Room == name || g.Also != "" && g.Also == name
}

// MayContact reports whether [Grants.Contacts] includes a user.
func (g Grants) MayContact(user string) bool {
	return g.Contacts == nil || slices.ContainsFunc(*g.Contacts, func(contact string) bool {
		prefix, isPrefix := strings.CutSuffix(contact, "*")
		return contact == user || isPrefix && strings.HasPrefix(user, prefix)
	})
}

// maxContacts limits [Grants.Contacts], which every resume token repeats.
const maxContacts = 100

func checkContacts(contacts *[]string) error {
	if contacts == nil {
		return nil
	}
	if len(*contacts) > maxContacts {
		return fmt.Errorf("token: hubbub.contacts has %d entries, must be at most %d", len(*contacts), maxContacts)
	}
	for _, contact := range *contacts {
		err := CheckIdentifier("an entry of hubbub.contacts", strings.TrimSuffix(contact, "*"))
		if err != nil && contact != "*" {
			return fmt.Errorf("token: %s", err.Message)
		}
	}
	return nil
}

// Hosts reports whether the grants make their user a host of a room that they cover.
func (g Grants) Hosts(private bool) bool {
	return g.Role == room.Host && !(g.Confined && g.Room == "*" && private)
}

// Names reports whether the grants are for exactly this room, which was created at the given time. An
// invitation from before then was for another room of the same name.
func (g Grants) Names(name string, created time.Time) bool {
	return g.Room == name && (g.Issued == 0 || g.Issued >= created.UnixMilli())
}

// Token is the content of an access token.
type Token struct {
	User      string    // empty for an invitation, which creates a new user on each use
	Name      string    // if empty, the client supplies it in connect
	NotBefore time.Time // zero: valid immediately
	Expires   time.Time // zero: never
	Grants    Grants
	// Audience lists the intended recipients (RFC 7519, section 4.1.3). Empty means any.
	Audience []string
}

// leeway allows for clock skew between the token's issuer and this server (RFC 7519, section 4.1.5).
const leeway = time.Minute

// invitationAudience is the audience (RFC 7519, section 4.1.3) of invitations.
const invitationAudience = "hubbub invitation"

const (
	// nonceLength is the length of the `jti` that tells apart invitations with the same claims.
	nonceLength        = 8
	invitationIDPrefix = "inv_"
)

// InvitationID returns the ID of a signed invitation. It leaves out the signature, whose base64 has several spellings.
func InvitationID(token string) string {
	return invitationIDPrefix + IDOf(token[:strings.LastIndexByte(token, '.')+1])
}

// IsInvitationID reports whether InvitationID may return id.
func IsInvitationID(id string) bool {
	rest, is := strings.CutPrefix(id, invitationIDPrefix)
	return is && IsID(rest)
}

type accessClaims struct {
	jwt.RegisteredClaims
	Name   string `json:"name,omitempty"`
	Hubbub Grants `json:"hubbub"`
}

// minMillis is September 2001 in milliseconds, and the year 33658 in seconds.
const minMillis = 1e12

// GetExpirationTime implements [jwt.Claims]. It reads an `exp` in milliseconds as such. As seconds, it would never come.
func (c accessClaims) GetExpirationTime() (*jwt.NumericDate, error) {
	if c.ExpiresAt != nil && c.ExpiresAt.Unix() >= minMillis {
		return jwt.NewNumericDate(time.UnixMilli(c.ExpiresAt.Unix())), nil
	}
	return c.ExpiresAt, nil
}

// Sign returns the JWT (HS256, RFC 7519) that a client connects with. The kid header is the key's ID.
func (t Token) Sign(key APIKey) (string, error) {
	claims := accessClaims{
		RegisteredClaims: jwt.RegisteredClaims{Issuer: key.ID, Subject: t.User},
		Name:             t.Name,
		Hubbub:           t.Grants,
	}
	if t.User == "" {
		claims.Audience, claims.ID = jwt.ClaimStrings{invitationAudience}, NewID()[:nonceLength]
		claims.Hubbub.Created = cmp.Or(t.Grants.Created, time.Now().UnixMilli())
	} else {
		claims.Audience = t.Audience
	}
	if !t.NotBefore.IsZero() {
		claims.NotBefore = jwt.NewNumericDate(t.NotBefore)
	}
	if !t.Expires.IsZero() {
		claims.ExpiresAt = jwt.NewNumericDate(t.Expires)
	}
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
	token.Header["kid"] = key.ID
	signed, err := token.SignedString([]byte(key.Secret))
	if err != nil {
		return "", fmt.Errorf("sign access token with key %q: %w", key.ID, err)
	}
	return signed, nil
}

// keyring verifies access tokens. It is immutable.
type keyring map[string][][]byte // secrets by key id

// newKeyring accepts several keys with the same ID, which allows rotation: a cluster signs with the new key and still
// accepts the old one.
func newKeyring(keys []APIKey) keyring {
	ring := make(keyring, len(keys))
	for _, k := range keys {
		ring[k.ID] = append(ring[k.ID], []byte(k.Secret))
	}
	return ring
}

// verify checks the signature, validity period and claims, but not the audience. Its errors are safe to show to
// clients.
func (ring keyring) verify(token string) (Token, error) {
	var claims accessClaims
	_, err := jwt.ParseWithClaims(token, &claims, ring.secretOf,
		jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()}), jwt.WithLeeway(leeway))
	if err != nil {
		return Token{}, explainClaims(token, err)
	}
	g := &claims.Hubbub
	if g.Role == "" {
		g.Role = room.Speaker
	}
	if g.Confined && g.Admin && g.Room != "*" { // a moderator's rights reach beyond any one room
		g.Admin, g.Role = false, room.Host
	}
	claims.ExpiresAt, _ = claims.GetExpirationTime() // never fails
	invitation := claims.Subject == "" && slices.Contains(claims.Audience, invitationAudience)
	expired := claims.ExpiresAt != nil && !claims.ExpiresAt.After(time.Now())
	switch {
	case invitation && expired: // no leeway: this server's clock issued it
		return Token{}, jwt.ErrTokenExpired
	case !invitation && CheckIdentifier("sub", claims.Subject) != nil:
		return Token{}, fmt.Errorf("token: %s", CheckIdentifier("sub", claims.Subject).Message)
	case ring.hasUser(claims.Subject) && !g.Admin: // it would be the host of all rooms that the key has created
		return Token{}, errors.New("token: sub is the user ID of an API key, which needs hubbub.admin")
	case g.Agent && !strings.HasPrefix(claims.Subject, AgentPrefix):
		return Token{}, errors.New(`token: with hubbub.agent, sub must begin with "bot:", which marks it for callers`)
	case !g.Role.Valid():
		return Token{}, fmt.Errorf("token: no such role: %q, must be host, speaker or listener", g.Role)
	case g.Whisper != "" && g.Whisper != WhisperNone && g.Whisper != WhisperRoom && g.Whisper != WhisperAny:
		return Token{}, fmt.Errorf("token: no such whisper scope: %q, must be any, room or none", g.Whisper)
	}
	if err := checkContacts(g.Contacts); err != nil {
		return Token{}, err
	}
	if claims.Name != "" { // it stays fixed, even if nothing of it is left
		claims.Name = cmp.Or(CleanName(claims.Name), claims.Subject)
	}
	if g.ID = ""; invitation {
		g.ID = InvitationID(token)
	}
	t := Token{User: claims.Subject, Name: claims.Name, Grants: *g, Audience: claims.Audience}
	if claims.ExpiresAt != nil {
		t.Expires = claims.ExpiresAt.Time
		if expired { // accepted only because of the leeway
			t.Expires = t.Expires.Add(leeway)
		}
	}
	return t, nil
}

func (ring keyring) secretOf(t *jwt.Token) (any, error) {
	id, _ := t.Header["kid"].(string)
	if id == "" {
		id, _ = t.Claims.GetIssuer()
	}
	if id == "" {
		return nil, keyError("token: neither the header's kid nor iss names an API key")
	}
	var keys jwt.VerificationKeySet
	for _, secret := range ring[id] {
		keys.Keys = append(keys.Keys, secret)
	}
	if len(keys.Keys) == 0 {
		return nil, keyError(fmt.Sprintf("no API key %.128q", id))
	}
	return keys, nil
}
