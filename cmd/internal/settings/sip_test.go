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
		"--sip-trunk=sip:ada:hunter2@pbx --sip-no-register":     "--sip-no-register: without a registration",
		"--sip-trunk=sip:ada:hunter2@pbx --sip-auth-user=a\"":   "--sip-auth-user: expected a user",
		"--sip-auth-user=id7":                                   "--sip-auth-user: needs a password",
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

func TestTrunkCredentials(t *testing.T) {
	for args, registers := range map[string]bool{"": true, "--sip-no-register --sip-dial-prefix=+49": false} {
		cfg, err := parse(t, strings.Fields("--sip-trunk=sip:ada:hunter2@pbx --sip-auth-user=id7@pbx "+args)...)
		require.NoError(t, err)
		require.NoError(t, cfg.Check(anyRedisURL))
		trunk := cfg.SIP.Agent().Trunk
		assert.Equal(t, []string{"ada", "id7@pbx", "hunter2"}, []string{trunk.User, trunk.AuthUser, trunk.Password})
		assert.Equal(t, registers, trunk.Registers(), args)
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
