package settings

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestShowHidesCredentialsInEverySetting(t *testing.T) {
	t.Parallel()
	for _, value := range []string{
		"https://user:hunter2@host/", "s3://hunter2:hunter2@host/bucket", "postgres://user:1/hunter2@host",
		"postgres://host/db?password=hunter2", "redis://:a,hunter2@host", "crm=https://host/hooks/hunter2",
		"https://user:hunter2@host/?a=b", "https://host/#hunter2",
	} {
		values := make(Values)
		for name, flag := range flags() {
			if !flag.IsSlice() || !slices.Contains(public, name) || !strings.Contains(value, ",") {
				values[name] = value
			}
		}
		assert.NotContains(t, fmt.Sprint(Show([]Layer{{SourceFile, values}}, nil)), "hunter2", value)
	}
	for secret := range SecretFileSettings() {
		for _, value := range []string{"id:hunter2", "sip:user:hunter2@host", "host=db password=hunter2", "hunter2"} {
			if secret != "backups" || strings.Contains(value, ":") { // otherwise it is a folder
				assert.NotContains(t, withoutSecrets(flags()[secret], value), "hunter2", secret)
			}
		}
	}
}

// A new text setting is hidden until it is listed in public. If it is a secret, list it here instead.
func TestOnlySecretsAreHidden(t *testing.T) {
	t.Parallel()
	var got []string
	for name, flag := range flags() {
		isShown := func(value string) bool { return withoutSecrets(flag, value) != hidden }
		if !slices.ContainsFunc([]string{"1", "1h", "true", "192.0.2.1", flag.Default}, func(value string) bool {
			return value != "" && isShown(value)
		}) {
			got = append(got, name)
		}
	}
	assert.ElementsMatch(t, []string{
		"acme-binding", "api-key", "cluster-key", "oidc-client-secret", "sip-trunk", "transcribe-key", "translate-key",
		"webhook-secret",
	}, got)
	for _, name := range public {
		assert.Contains(t, flags(), name)
	}

	parser, err := kong.New(new(struct{ Unlisted string }), kong.NoDefaultHelp())
	require.NoError(t, err)
	assert.Equal(t, hidden, withoutSecrets(parser.Model.Flags[0], "hunter2"))
}
