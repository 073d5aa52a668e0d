package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

func TestInviteNormalizesRoomLikeWebApp(t *testing.T) {
	t.Parallel()
	invite := func(room string) result {
		return runHere(t, nil, "invite", room, "--api-key=a:"+aSecret, "--url=https://voice.example.org")
	}
	require.Contains(t, invite("Tea  time").stdout, "https://voice.example.org/r/Tea-time#token=")
	invite("a/b").wantRefusal(t, exitFailed, "'/'")
}

func TestInviteWarnsOfARoomWithASimilarName(t *testing.T) {
	t.Parallel()
	data := "--data=" + t.TempDir()
	s := startServer(t, nil, data)
	boss := s.Owner(t, s.ownersLink())
	boss.MustMakeRoom("Radio", client.RoomSettings{})
	boss.MustMakeRoom("den", client.RoomSettings{Title: new("Tea time")})
	for typed, meant := range map[string]string{"radio": "Radio", "tea time": "den", "Radio": "", "other": ""} {
		r := runBinary(t, []string{"HUBBUB_PUBLIC_URL=http://localhost"}, "invite", typed, data, "--api-key=a:"+aSecret)
		require.Contains(t, r.printed(t), "#token=")
		_, hint, _ := strings.Cut(r.stderr, "hubbub invite ")
		require.Equal(t, meant, strings.TrimSpace(hint), typed)
	}
}

// TestLegacyConfigStartsWithoutPersistence runs without --data, like old configs. "" overrides startServer's default.
func TestLegacyConfigStartsWithoutPersistence(t *testing.T) {
	t.Parallel()
	t.Run("without a folder", func(t *testing.T) {
		t.Parallel()
		for _, env := range [][]string{{"XDG_DATA_HOME=/dev/null"}, {"HOME=/dev/null", "XDG_DATA_HOME="}, {"HOME=", "XDG_DATA_HOME="}} {
			s := startServer(t, env, "--data=")
			require.Equal(t, 1, strings.Count(s.logged(), "will be lost on shutdown"), s.logged())
			require.Contains(t, s.logged(), "StateDirectory=hubbub")
		}
		named := runBinary(t, nil, serving("--data=/dev/null/x")...)
		require.Equal(t, exitConfig, named.code, "set explicitly")
	})
	t.Run("a cluster without a database", func(t *testing.T) {
		t.Parallel()
		cluster := startNodes(t, 1)
		require.NoError(t, cluster.Stop())
		require.Equal(t, 1, strings.Count(cluster[0].Log(), "cluster has no database"), cluster[0].Log())
	})
	t.Run("a second server", func(t *testing.T) {
		t.Parallel()
		env := []string{"XDG_DATA_HOME=" + t.TempDir()}
		startServer(t, env, "--data=")
		second := runBinary(t, env, serving()...)
		require.Equal(t, exitFailed, second.code)
		_, advice, _ := strings.Cut(second.stderr, "hubbub serve ")
		advice, _, _ = strings.Cut(advice, " (")
		require.Contains(t, advice, "--data="+env[0][len("XDG_DATA_HOME="):]+"/hubbub-2")
		startServer(t, env, strings.Fields(advice)...)
	})
}
