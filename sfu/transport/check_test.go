package transport

import (
	"bytes"
	"net"
	"net/netip"
	"testing"

	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/media"
)

var (
	checkCredentials = Parameters{ICEUfrag: "ours", ICEPassword: "a password of ours, 22+"}
	theirCredentials = Parameters{ICEUfrag: "theirs", ICEPassword: "a password of theirs, 22+"}
	checkFrom        = netip.MustParseAddrPort("192.0.2.7:4242")
)

func TestChecksAreAnswered(t *testing.T) {
	r := NewICESession(checkCredentials, theirCredentials)
	controlling := media.Attribute(stun.AttrICEControlling, 1, 2, 3, 4, 5, 6, 7, 8)
	for _, tt := range []struct {
		name      string
		more      []stun.Setter
		answer    stun.MessageType
		nominated bool
	}{
		{"a check", []stun.Setter{controlling}, stun.BindingSuccess, false},
		{"a nomination", []stun.Setter{controlling, media.Attribute(stun.AttrUseCandidate)}, stun.BindingSuccess, true},
		{"another controlled agent", []stun.Setter{media.Attribute(stun.AttrICEControlled, 1, 2, 3, 4, 5, 6, 7, 8)}, stun.NewType(stun.MethodBinding, stun.ClassErrorResponse), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			request := media.Check(t, "ours:theirs", checkCredentials.ICEPassword, tt.more...)
			raw, nominated, release, err := r.respond(request, checkFrom)
			require.NoError(t, err)
			defer release()
			answer := &stun.Message{Raw: bytes.Clone(raw)}
			require.NoError(t, answer.Decode())
			assert.True(t, answer.Type == tt.answer && nominated == tt.nominated, "response %v, nominated %v",
				answer.Type, nominated)
			assert.Equal(t, request[8:20], answer.TransactionID[:], "the response is for another request")
			require.NoError(t, r.integrity.Check(answer), "integrity")
			require.NoError(t, stun.Fingerprint.Check(answer), "fingerprint")
			var mapped stun.XORMappedAddress
			assert.False(
				t,
				tt.answer == stun.BindingSuccess &&
					(mapped.GetFrom(answer) != nil || !mapped.IP.Equal(net.IPv4(192, 0, 2, 7)) || mapped.Port != 4242),
				"mapped address %v",
				mapped,
			)
		})
	}
}

func TestUnauthenticatedChecksAreIgnored(t *testing.T) {
	r := NewICESession(checkCredentials, theirCredentials)
	valid := media.Check(t, "ours:theirs", checkCredentials.ICEPassword)
	tampered := bytes.Clone(valid)
	tampered[len(tampered)-20] ^= 1 // within the integrity
	unsigned, err := stun.Build(stun.TransactionID, stun.BindingRequest, stun.NewUsername("ours:theirs"),
		stun.Fingerprint)
	require.NoError(t, err)
	for name, packet := range map[string][]byte{
		"another password":          media.Check(t, "ours:theirs", "a password of someone else"),
		"another client":            media.Check(t, "ours:others", checkCredentials.ICEPassword),
		"another server":            media.Check(t, "other:theirs", checkCredentials.ICEPassword),
		"the username reversed":     media.Check(t, "theirs:ours", checkCredentials.ICEPassword),
		"no integrity":              unsigned.Raw,
		"a tampered integrity":      tampered,
		"a response":                append([]byte{1, 1}, valid[2:]...),
		"truncated":                 valid[:len(valid)-9],
		"nothing":                   {},
		"a header that claims more": append([]byte{0, 1, 255, 252}, valid[4:]...),
	} {
		_, _, _, err := r.respond(packet, checkFrom)
		assert.Error(t, err, name)
	}
}

// FuzzConnectivityCheck checks that no request without the password gets a response.
func FuzzConnectivityCheck(f *testing.F) {
	f.Add(media.Check(f, "ours:theirs", "not the password, really"))
	f.Add(
		media.Check(
			f,
			"ours:theirs",
			"not the password, really",
			media.Attribute(stun.AttrUseCandidate),
			media.Attribute(stun.AttrICEControlled, 1),
		),
	)
	f.Add([]byte{0, 1, 0, 0, 0x21, 0x12, 0xa4, 0x42})
	r := NewICESession(checkCredentials, theirCredentials)
	f.Fuzz(func(t *testing.T, packet []byte) {
		before := bytes.Clone(packet)
		_, _, _, err := r.respond(packet, checkFrom)
		require.Error(t, err)
		assert.Equal(t, before, packet, "the packet was changed")
	})
}
