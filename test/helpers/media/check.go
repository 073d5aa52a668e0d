package media

import (
	"bytes"
	"net"
	"testing"

	"github.com/pion/stun/v4"
)

// Check is a connectivity check as a browser sends it.
func Check(t testing.TB, username, password string, more ...stun.Setter) []byte {
	t.Helper()
	setters := append([]stun.Setter{stun.TransactionID, stun.BindingRequest, stun.NewUsername(username)}, more...)
	setters = append(setters, stun.NewShortTermIntegrity(password), stun.Fingerprint)
	m, err := stun.Build(setters...)
	if err != nil {
		t.Fatal(err)
	}
	return m.Raw
}

// Attribute is an attribute of a connectivity check.
func Attribute(kind stun.AttrType, value ...byte) stun.Setter {
	return stun.RawAttribute{Type: kind, Value: value}
}

// Respond returns the response of a client with a password to a server's connectivity check.
func Respond(check []byte, password string) ([]byte, error) {
	request := &stun.Message{Raw: bytes.Clone(check)}
	if err := request.Decode(); err != nil {
		return nil, err
	}
	integrity := stun.NewShortTermIntegrity(password)
	if err := integrity.Check(request); err != nil {
		return nil, err
	}
	response, err := stun.Build(request, stun.BindingSuccess,
		&stun.XORMappedAddress{IP: net.IPv4(127, 0, 0, 1), Port: 1},
		integrity, stun.Fingerprint)
	if err != nil {
		return nil, err
	}
	return response.Raw, nil
}
