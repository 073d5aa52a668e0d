package identity

import (
	"cmp"
	"crypto/rand"
	"errors"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"hubbub/cluster/node"
)

// Resume is the content of a resume token: everything another node needs to take over a session whose node has failed.
type Resume struct {
	Identity

	ID string
	// Lineage is the ID of the first session in the chain of resumes that led to this one.
	Lineage string
	// Continues lists the sessions that this one was resuming when the token was issued, newest first. It may not have
	// taken over their participant yet.
	Continues []string
	Node      node.Process
}

// resumeKeys sign and verify resume tokens. A token only identifies a session. Whether it can still be resumed is
// decided by the session's node or, if that has failed, by the nodes that host its room. It is safe for concurrent use.
type resumeKeys [][]byte

// newResumeKeys uses the cluster keys, so that any node can verify another's tokens: the first key signs, and all of
// them verify. Without keys it generates one that, like the sessions, lasts as long as the process.
func newResumeKeys(clusterKeys [][]byte) resumeKeys {
	if len(clusterKeys) > 0 {
		return clusterKeys
	}
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails (crypto/rand)
	return resumeKeys{key}
}

// resumeAudience prevents an access token from passing as a resume token if one key signs both.
const resumeAudience = "hubbub resume"

// resumeClaims is the JSON form of [Resume]. It must stay compatible across releases.
type resumeClaims struct {
	jwt.RegisteredClaims

	Lineage   string   `json:"lineage,omitempty"`
	Continues []string `json:"continues,omitempty"`
	Name      string   `json:"name"`
	Guest     bool     `json:"guest,omitempty"`
	Named     bool     `json:"named,omitempty"`
	Device    string   `json:"device,omitempty"`
	Bot       bool     `json:"bot,omitempty"`
	Since     int64    `json:"since,omitempty"` // Unix milliseconds
	Signer    string   `json:"signer,omitempty"`
	Grants    Grants   `json:"grants"`
	Node      string   `json:"node"`
	Boot      string   `json:"boot"`
}

// SignResume issues the resume token of a session.
func (ts *Tokens) SignResume(s Resume) (string, error) {
	claims := resumeClaims{
		RegisteredClaims: jwt.RegisteredClaims{
			ID: s.ID, Subject: s.User.ID, Audience: jwt.ClaimStrings{resumeAudience},
			IssuedAt: jwt.NewNumericDate(time.Now()),
		},
		Lineage:   s.Lineage,
		Continues: s.Continues,
		Name:      s.User.Name,
		Guest:     s.Guest,
		Named:     s.Named,
		Device:    s.Device,
		Bot:       s.Bot,
		Signer:    s.Signer,
		Grants:    s.Grants,
		Node:      s.Node.Name,
		Boot:      s.Node.Boot,
	}
	if !s.Since.IsZero() {
		claims.Since = s.Since.UnixMilli()
	}
	if !s.Expires.IsZero() {
		claims.ExpiresAt = jwt.NewNumericDate(s.Expires) // enforced by ReadResume
	}
	return jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(ts.resume[0])
}

// ReadResume verifies and decodes a resume token. It fails if the session's access token has expired, or the key
// that signed it was removed.
func (ts *Tokens) ReadResume(resume string) (Resume, error) {
	var claims resumeClaims
	var err error
	for _, key := range ts.resume {
		claims = resumeClaims{}
		_, err = jwt.ParseWithClaims(resume, &claims, func(*jwt.Token) (any, error) { return key, nil },
			jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()}), jwt.WithAudience(resumeAudience))
		if err == nil {
			break
		}
	}
	if err != nil {
		return Resume{}, err
	}
	if claims.ID == "" || claims.Subject == "" {
		return Resume{}, errors.New("resume token has no session ID")
	}
	if claims.Signer != "" && !ts.accessPolicy.Load().keys.hasSigner(claims.Signer) {
		return Resume{}, errors.New("the API key that signed the session's token was removed")
	}
	s := Resume{
		Identity: Identity{
			User:   User{ID: claims.Subject, Name: claims.Name},
			Grants: claims.Grants,
			Guest:  claims.Guest,
			Named:  claims.Named,
			Device: claims.Device,
			Bot:    claims.Bot,
			Signer: claims.Signer,
		},
		ID: claims.ID, Lineage: cmp.Or(claims.Lineage, claims.ID), Continues: claims.Continues,
		Node: node.Process{Name: claims.Node, Boot: claims.Boot},
	}
	if claims.Since != 0 {
		s.Since = time.UnixMilli(claims.Since)
	}
	if claims.ExpiresAt != nil {
		s.Expires = claims.ExpiresAt.Time
	}
	return s, nil
}
