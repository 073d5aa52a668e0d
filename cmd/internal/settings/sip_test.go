package settings

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestInvalidSIPSettings(t *testing.T) {
	for args, want := range map[string]string{
		"--sip-trunk=ada:hunter2@pbx":                           "--sip-trunk: expected sip:USER:PASSWORD@HOST",
		"--sip-trunk=sip:ada:hunter2%@pbx":                      "--sip-trunk: write a %",
		"--sip-trunk=sip:pbx":                                   "no call can arrive",
		"--sip-listen=:5060":                                    "--sip-allow: name the addresses",
		"--sip-tls-listen=:5061 --sip-allow=192.0.2.1":          "--sip-tls-listen: needs --domain",
		"--sip-dial-prefix=+49":                                 "--sip-dial-prefix: needs --sip-trunk",
		"--sip-trunk=sip:ada:hunter2@pbx --sip-dial-prefix=+":   "--sip-dial-prefix: expected digits",
		"--sip-trunk=sip:ada:hunter2@pbx --sip-domain=sip:a.b":  "--sip-domain: expected a name",
		"--sip-trunk=sip:ada:hunter2@pbx --sip-media-ports=200": "expected a range",
	} {
		cfg, err := parse(t, strings.Fields(args)...)
		if err == nil {
			err = cfg.Check(anyRedisURL)
		}
		require.ErrorContains(t, err, want, args)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

func TestPhoneNumbersInYAMLStayText(t *testing.T) {
	cfg, err := parse(t,
		"--config="+writeFile(t, "sip-trunk: sip:+15550100:secret@pbx\nsip-dial-prefix: [+49 30, 030]\n"))
	require.NoError(t, err)
	require.NoError(t, cfg.Check(anyRedisURL))
	assert.Equal(t, []string{"+4930", "030"}, cfg.SIP.Phone().DialPrefixes)
	assert.Equal(t, []string{"+15550100"}, cfg.SIP.Phone().Numbers)
}
