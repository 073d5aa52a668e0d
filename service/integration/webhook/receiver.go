package webhook

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Receiver is a configured webhook endpoint.
type Receiver struct {
	Name   string
	URL    string
	Events []string // patterns, see matches; empty means the default types
	// Secrets each add a signature. There are several during rotation.
	Secrets []Secret
}

// Secret is a receiver's signing key.
type Secret struct {
	Receiver string
	Key      []byte
}

// The sizes of a secret, see "Signature scheme" of the specification.
const (
	minSecret = 24
	maxSecret = 64
)

const secretPrefix = "whsec_"

var (
	receiverName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,40}$`)
	eventName    = regexp.MustCompile(`^[a-z._*]{0,30}$`)
)

// UnmarshalText parses NAME=URL, or NAME=URL#EVENT+EVENT to filter events. Errors never include the URL, which may
// contain a credential.
func (r *Receiver) UnmarshalText(text []byte) error {
	name, address, ok := strings.Cut(string(text), "=")
	if !ok || !receiverName.MatchString(name) {
		return errors.New(
			"expected NAME=URL, as crm=https://crm.example.org/hubbub, with a name of letters, digits, - and _",
		)
	}
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http":
		return fmt.Errorf("%s: expected a URL such as https://crm.example.org/hubbub", name)
	case u.User != nil:
		return fmt.Errorf("%s: URL must not contain userinfo: authenticate requests by their signature", name)
	}
	*r = Receiver{Name: name}
	if u.Fragment != "" {
		r.Events = strings.Split(u.Fragment, "+")
	}
	u.Fragment, u.RawFragment = "", ""
	r.URL = u.String()
	for _, wanted := range r.Events {
		if !slices.ContainsFunc(Kinds(), func(kind string) bool { return matches(wanted, kind) }) {
			if !eventName.MatchString(wanted) {
				wanted = "…" // the rest of a credential that contains #
			}
			return fmt.Errorf("%s: unknown event %q, expected GROUP.* or one of %s", name, wanted,
				strings.Join(Kinds(), ", "))
		}
	}
	return nil
}

// matches reports whether a pattern selects an event type. A pattern is a type; a group such as "message" or "default",
// for its default types; or "message.*" or "*", for all types including future ones.
func matches(wanted, kind string) bool {
	group, _, _ := strings.Cut(kind, ".")
	return wanted == kind || wanted == "*" || wanted == group+".*" ||
		isDefault(kind) && (wanted == group || wanted == "default")
}

func (r *Receiver) wants(kind string) bool {
	return len(r.Events) == 0 && isDefault(kind) ||
		slices.ContainsFunc(r.Events, func(wanted string) bool { return matches(wanted, kind) })
}

// host is where requests to the receiver go, for [outward.Hosts].
func (r *Receiver) host() string {
	u, err := url.Parse(r.URL)
	if err != nil {
		return ""
	}
	port := u.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	return net.JoinHostPort(u.Hostname(), port)
}

// UnmarshalText reads NAME=whsec_BASE64. Errors never show the secret.
func (s *Secret) UnmarshalText(text []byte) error {
	name, secret, ok := strings.Cut(string(text), "=")
	encoded, prefixed := strings.CutPrefix(secret, secretPrefix)
	if !ok || !prefixed || !receiverName.MatchString(name) {
		return errors.New("expected NAME=" + secretPrefix + "BASE64, with the name of a receiver")
	}
	key, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return fmt.Errorf("%s: invalid base64 after %s", name, secretPrefix)
	}
	if len(key) < minSecret || len(key) > maxSecret {
		return fmt.Errorf("%s: the secret has %d bytes, expected %d to %d: %s", name, len(key), minSecret, maxSecret,
			secretHint)
	}
	*s = Secret{Receiver: name, Key: key}
	return nil
}

// secretHint is appended to errors about secrets.
const secretHint = "generate one with openssl rand -base64 32"

// AssignSecrets attaches secrets to receivers. It rejects duplicate names, unmatched secrets and receivers without one.
func AssignSecrets(receivers []Receiver, secrets []Secret) ([]Receiver, error) {
	byName := make(map[string]*Receiver)
	equipped := slices.Clone(receivers)
	for i := range equipped {
		r := &equipped[i]
		if byName[r.Name] != nil {
			return nil, fmt.Errorf("duplicate receiver name %s", r.Name)
		}
		byName[r.Name] = r
	}
	for _, s := range secrets {
		if byName[s.Receiver] == nil {
			return nil, fmt.Errorf("secret for unknown receiver %s", s.Receiver)
		}
		byName[s.Receiver].Secrets = append(byName[s.Receiver].Secrets, s)
	}
	for _, r := range equipped {
		if len(r.Secrets) == 0 {
			return nil, fmt.Errorf("%s has no secret, set --webhook-secret=%s=%s…: %s", r.Name, r.Name, secretPrefix,
				secretHint)
		}
	}
	return equipped, nil
}
