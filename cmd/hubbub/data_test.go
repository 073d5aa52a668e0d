package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
)

func TestInviteNormalizesRoomLikeWebApp(t *testing.T) {
	t.Parallel()
	invite := func(room string) cli.Result {
		return runHere(t, nil, "invite", room, "--api-key=a:"+cli.Secret, "--url=https://voice.example.org")
	}
	require.Contains(t, invite("Tea  time").Stdout, "https://voice.example.org/r/Tea-time#token=")
	invite("a/b").WantRefusal(t, exitFailed, "'/'")
}

func TestInviteWarnsOfARoomWithASimilarName(t *testing.T) {
	t.Parallel()
	data := "--data=" + t.TempDir()
	s := cli.StartServer(t, nil, data)
	boss := s.Owner(t, s.OwnersLink())
	boss.MustMakeRoom("Radio", client.RoomSettings{})
	boss.MustMakeRoom("den", client.RoomSettings{Title: new("Tea time")})
	for typed, meant := range map[string]string{"radio": "Radio", "tea time": "den", "Radio": "", "other": ""} {
		r := cli.Run(
			t,
			[]string{"HUBBUB_PUBLIC_URL=http://localhost"},
			"invite",
			typed,
			data,
			"--api-key=a:"+cli.Secret,
		)
		require.Contains(t, r.Printed(t), "#token=")
		_, hint, _ := strings.Cut(r.Stderr, "hubbub invite ")
		require.Equal(t, meant, strings.TrimSpace(hint), typed)
	}
}

// TestLegacyConfigStartsWithoutPersistence runs without --data, like old configs. "" overrides startServer's default.
func TestLegacyConfigStartsWithoutPersistence(t *testing.T) {
	t.Parallel()
	t.Run("without a folder", func(t *testing.T) {
		t.Parallel()
		for _, env := range [][]string{{"XDG_DATA_HOME=/dev/null"}, {"HOME=/dev/null", "XDG_DATA_HOME="}, {"HOME=", "XDG_DATA_HOME="}} {
			s := cli.StartServer(t, env, "--data=")
			require.Equal(t, 1, strings.Count(s.Logged(), "will be lost on shutdown"), s.Logged())
			require.Contains(t, s.Logged(), "StateDirectory=hubbub")
		}
		named := cli.Run(t, nil, cli.Serving("--data=/dev/null/x")...)
		require.Equal(t, exitConfig, named.Code, "set explicitly")
	})
	t.Run("a cluster without a database", func(t *testing.T) {
		t.Parallel()
		cluster := cli.StartNodes(t, 1)
		require.NoError(t, cluster.Stop())
		require.Equal(t, 1, strings.Count(cluster[0].Log(), "cluster has no database"), cluster[0].Log())
	})
	t.Run("a second server", func(t *testing.T) {
		t.Parallel()
		env := []string{"XDG_DATA_HOME=" + t.TempDir()}
		cli.StartServer(t, env, "--data=")
		second := cli.Run(t, env, cli.Serving()...)
		require.Equal(t, exitFailed, second.Code)
		_, advice, _ := strings.Cut(second.Stderr, "hubbub serve ")
		advice, _, _ = strings.Cut(advice, " (")
		require.Contains(t, advice, "--data="+env[0][len("XDG_DATA_HOME="):]+"/hubbub-2")
		cli.StartServer(t, env, strings.Fields(advice)...)
	})
}
