package telephony

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestParseURI(t *testing.T) {
	for text, want := range map[string]URI{
		"sip:ada:secret@pbx.example.org":           {User: "ada", Password: "secret", Host: "pbx.example.org", Transport: UDP},
		"sips:+49301:a%25b:c@d@[2001:db8::1]:5071": {User: "+49301", Password: "a%b:c@d", Host: "2001:db8::1", Port: 5071, Transport: TLS},
		"SIP://ada:a;b@pbx;transport=TCP":          {User: "ada", Password: "a;b", Host: "pbx", Transport: TCP},
		"sip:192.0.2.1;transport=tls":              {Host: "192.0.2.1", Transport: TLS},
		"sips:pbx;transport=udp":                   {},
		"sip:u:p@[::1":                             {},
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
