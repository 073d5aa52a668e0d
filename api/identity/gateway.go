package identity

import (
	"regexp"
	"strings"
)

// The beginnings of the user IDs of participants who have no client.
const (
	PhonePrefix  = "phone:"
	StreamPrefix = "stream:"
)

// phoneID is strict, since a backend may name its own users after their phone numbers.
var phoneID = regexp.MustCompile(`^` + PhonePrefix + `[0-9a-f]{20}(-\d+)?$`)

// IsPhoneID reports whether a user ID is that of a phone caller.
func IsPhoneID(user string) bool { return phoneID.MatchString(user) }

// IsGatewayID reports whether a user ID is that of a phone caller or a stream.
func IsGatewayID(user string) bool { return IsPhoneID(user) || strings.HasPrefix(user, StreamPrefix) }

// AgentPrefix begins the user ID of a voice agent with an access token. Callers can thus tell that it is a bot, wherever
// it is connected.
const AgentPrefix = "bot:"
