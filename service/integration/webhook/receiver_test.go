package webhook

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const aSecret = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz"

func TestParseReceiversAndSecrets(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		receivers, secrets string // space-separated
		refused            string // expected error substring; empty for success
	}{
		{"", "", ""},
		{"crm=https://a.example/x", "crm=whsec_" + aSecret, ""},
		{"crm=http://10.0.0.5:9000/x?y=z#room+participant.left", "crm=whsec_" + aSecret + " crm=whsec_" + aSecret, ""},
		{"https://a.example/x", "", "NAME=URL"},
		{"a/b=https://a.example/x", "", "NAME=URL"},
		{"crm=a.example/x", "", "https://"},
		{"crm=ftp://a.example/x", "", "https://"},
		{"crm=https://ada:password@a.example/x", "", "signature"},
		{"ada:password@a.example", "", "NAME=URL"},
		{"https://a.example/x?code=password", "", "NAME=URL"},
		{"crm=a.example/x?code=password", "", "https://"},
		{"crm=https://a.example/x?code=A#password1", "", "unknown event"},
		{"crm=https://a.example/x#rooms", "", "room.began"},
		{"crm=https://a.example/x", "", "openssl rand"},
		{"crm=https://a.example/x crm=https://b.example/x", "crm=whsec_" + aSecret, "duplicate"},
		{"crm=https://a.example/x", "cmr=whsec_" + aSecret, "cmr"},
		{"crm=https://a.example/x", "crm=" + aSecret, "whsec_"},
		{"crm=https://a.example/x", "crm=whsec_password", "24"},
		{"crm=https://a.example/x", "crm=whsec_pass-word", "base64"},
	} {
		err := func() error {
			var receivers []Receiver
			for text := range strings.FieldsSeq(c.receivers) {
				var r Receiver
				if err := r.UnmarshalText([]byte(text)); err != nil {
					return err
				}
				receivers = append(receivers, r)
			}
			var secrets []Secret
			for text := range strings.FieldsSeq(c.secrets) {
				var s Secret
				if err := s.UnmarshalText([]byte(text)); err != nil {
					return err
				}
				secrets = append(secrets, s)
			}
			equipped, err := AssignSecrets(receivers, secrets)
			for _, r := range equipped {
				require.Len(t, r.Secrets, len(strings.Fields(c.secrets)))
				require.NotContains(t, r.URL, "#")
			}
			return err
		}()
		if c.refused == "" {
			require.NoError(t, err, c.receivers)
			continue
		}
		require.ErrorContains(t, err, c.refused, c.receivers+c.secrets)
		require.NotContains(t, err.Error(), "password")
		require.NotContains(t, err.Error(), aSecret)
	}
}

func TestReceiversChooseEvents(t *testing.T) {
	t.Parallel()
	for fragment, wanted := range map[string]string{
		"":   "room.began room.ended participant.joined participant.left message.created recording.ready call.changed",
		"#*": strings.Join(Kinds(), " "), "#message.*": "message.created message.edited message.deleted",
		"#default+account.deleted": "room.began room.ended participant.joined participant.left message.created recording.ready call.changed account.deleted",
		"#room":                    "room.began room.ended", "#room.ended+message": "room.ended message.created",
	} {
		var r Receiver
		require.NoError(t, r.UnmarshalText([]byte("crm=https://a.example/"+fragment)))
		var got []string
		for _, kind := range Kinds() {
			if r.wants(kind) {
				got = append(got, kind)
			}
		}
		require.Equal(t, wanted, strings.Join(got, " "))
	}
}
