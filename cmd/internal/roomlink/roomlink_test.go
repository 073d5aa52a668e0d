package roomlink

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	server = "https://voice.example.org"
	key    = "q83vEjRWeJCrze8SNFZ4kA"
)

func TestKeyIsNeverTheCredential(t *testing.T) {
	for text, want := range map[string]Link{
		"voice.example.org":                          {Server: server},
		server + "/r/tea#token=a.b.c":                {Server: server, Room: "tea", Token: "a.b.c"},
		server + "/join#secret":                      {Server: server, Secret: "secret"},
		server + "/r/tea#k=" + key:                   {Server: server, Room: "tea", Key: key},
		server + "/r/tea#k=" + key + "&token=a.b.c":  {Server: server, Room: "tea", Key: key, Token: "a.b.c"},
		server + "/r/tea#token=a.b.c&k=" + key:       {Server: server, Room: "tea", Key: key, Token: "a.b.c"},
		server + "/r/tea%23k=" + key:                 {Server: server, Room: "tea", Key: key},
		server + "/r/tea#K=" + key:                   {Server: server, Room: "tea", Key: key},
		server + "/r/tea#" + key:                     {Server: server, Room: "tea", Key: key},
		"voice.example.org/r/tea?k=" + key:           {Server: server, Room: "tea", Key: key},
		"http://localhost:8080/r/%E8%8C%B6#k=" + key: {Server: "http://localhost:8080", Room: "茶", Key: key},
	} {
		link, err := Parse(text)
		require.NoError(t, err, text)
		require.Equal(t, want, link, text)
	}
}

func TestDamagedLinkIsRefusedWithoutShowingItsKey(t *testing.T) {
	for _, text := range []string{
		server + "/r/tea#k=" + key[:15], server + "/r/tea#k=", server + "#k=" + key, "ftp://example.org/#" + key,
	} {
		_, err := Parse(text)
		require.Error(t, err, text)
		require.NotContains(t, err.Error(), key[:10])
	}
}
