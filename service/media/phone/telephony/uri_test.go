package telephony

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestParseURI(t *testing.T) {
	for text, want := range map[string]URI{
		"sip:ada:secret@pbx.example.org":           {"ada", "secret", "pbx.example.org", 0, UDP},
		"sips:+49301:a%25b:c@d@[2001:db8::1]:5071": {"+49301", "a%b:c@d", "2001:db8::1", 5071, TLS},
		"SIP://ada:a;b@pbx;transport=TCP":          {"ada", "a;b", "pbx", 0, TCP},
		"sip:192.0.2.1;transport=tls":              {"", "", "192.0.2.1", 0, TLS},
		"sips:pbx;transport=udp":                   {},
		"sip:pbx:0":                                {},
		"sip:ada:secret":                           {},
		"sip:a%0D%0Ab:c@pbx":                       {},
		"sip:":                                     {},
	} {
		got, err := ParseURI(text)
		assert.Equal(t, want, got, text)
		assert.Equal(t, want == URI{}, err != nil, text)
	}
}
