package check

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

func TestAdviceNamesBlockingSide(t *testing.T) {
	const answer = "a=candidate:1 1 udp 1 192.0.2.1 7881 typ host\r\na=candidate:2 1 tcp 1 192.0.2.1 7881 typ host\r\n"
	r := &run{addresses: []string{"2001:db8::1", "192.0.2.1"}}
	for name, test := range map[string]struct {
		*run
		reached []string
		want    string
	}{
		"no clients yet":               {r, nil, "Allow inbound UDP on ports 7880 to 7882 in the server's firewall"},
		"perhaps behind a tunnel":      {r, nil, "in the router. Behind a tunnel or proxy, set --media-ip"},
		"others connect over TCP":      {r, []string{"tcp"}, "Allow inbound UDP"},
		"others connect over it":       {r, []string{"tcp", "udp"}, "Other clients reach"},
		"media at another address":     {&run{addresses: []string{"192.0.2.9"}}, nil, "advertises media at 192.0.2.1, which does not match its DNS name"},
		"another address has worked":   {&run{addresses: []string{"192.0.2.9"}, hasWebRTC: true}, nil, "in the router. If that is done"},
		"another address, but correct": {&run{addresses: []string{"192.0.2.9"}}, []string{"udp"}, "Other clients reach"},
	} {
		t.Run(name, func(t *testing.T) {
			closed := &blockedError{
				server: client.EchoResult{Answer: answer, Reached: test.reached, Ports: []int{7881, 7880, 7882}},
			}
			require.Contains(t, test.adviceForBlocked(mediaPath{name: "UDP"}, closed), test.want)
		})
	}
}

func TestAdviceForTURNNamesItsPort(t *testing.T) {
	r := &run{page: &url.URL{Scheme: "https", Host: "voice.example.org"}}
	for urls, want := range map[string]string{
		`"turns:voice.example.org:443?transport=tcp"`: "a proxy terminates TLS",
		`"turn:192.0.2.1:3478?transport=tcp"`:         "Allow inbound TCP on port 3478",
		`"turn:[2001:db8::1]:3478?transport=tcp"`:     "Allow inbound TCP on port 3478",
	} {
		require.Contains(t, r.adviceForTURN([]byte(`[{"urls":[`+urls+`]}]`)), want)
	}
}
