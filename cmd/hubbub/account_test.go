package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

// TestAccountResetWhileServerRuns also checks that the owner link is printed until it is used.
func TestAccountResetWhileServerRuns(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := cli.StartServer(t, nil, "--data", data)
	first := s.OwnersLink()
	require.Zero(t, s.Signal(syscall.SIGTERM), "exit code")
	s = cli.StartServer(t, nil, "--data", data)
	_, secret, _ := strings.Cut(s.OwnersLink(), "/join#")
	assert.True(t, strings.HasSuffix(first, "/join#"+secret), "the second start printed a secret other than %s", first)
	signUp := fmt.Sprintf(`{"login":"Ada","password":"correct horse","name":"Ada","link":%q}`, secret)
	require.Equal(t, http.StatusCreated, s.Account("sign_up", signUp))

	link := runHere(t, nil, "account", "reset", "ada", "--data", data).Printed(t)
	_, secret, found := strings.Cut(strings.TrimSpace(link), s.URL+"/join#")
	require.True(t, found, link)
	assert.Equal(t, http.StatusOK, s.Account("reset", fmt.Sprintf(`{"link":%q,"password":"another horse"}`, secret)))
	runHere(t, nil, "account", "reset", "nobody", "--data", data).WantRefusal(t, exitFailed)
	runHere(t, nil, "account", "reset", "ada", "--data", t.TempDir()).WantRefusal(t, exitFailed)
}

func TestAccountCreateAndList(t *testing.T) {
	t.Parallel()
	create := func(data, password string, args ...string) cli.Result {
		cmd := cli.Command(
			t,
			nil,
			append([]string{"account", "create", "--password-stdin", "--data", data}, args...)...)
		cmd.Stdin = strings.NewReader(password)
		return cli.Launch(t, cmd).End()
	}
	data := t.TempDir() + "/before the first start"
	ada := strings.TrimSpace(create(data, "correct horse\r\n", "ada", "--name=Ada L.").Printed(t))
	s := cli.StartServer(t, nil, "--data", data)
	assert.Equal(t, http.StatusOK, s.Account("sign_in", `{"login":"ada","password":"correct horse"}`))
	create(data, "correct horse", "ADA").WantRefusal(t, exitFailed, "already taken")
	create(data, "short", "ben").WantRefusal(t, exitFailed, "password has 5 characters")

	_, setup, _ := strings.Cut(s.OwnersLink(), "/join#")
	printed := runHere(t, nil, "account", "create", "boss", "--role=owner", "--data", data).Printed(t)
	_, secret, _ := strings.Cut(strings.TrimSpace(printed), "\n"+s.URL+"/join#")
	assert.Equal(t, http.StatusUnauthorized, s.Account("sign_in", `{"login":"boss","password":""}`))
	assert.Equal(t, http.StatusOK, s.Account("reset", fmt.Sprintf(`{"link":%q,"password":"another horse"}`, secret)))
	assert.Equal(t, http.StatusNotFound, s.Account("link", fmt.Sprintf(`{"link":%q}`, setup)), "the owner setup link")

	assert.Regexp(t, `^LOGIN .*\nada +member +active +[-\d]+ +`+ada+` +Ada L.\nboss +owner .*\n$`,
		runHere(t, nil, "account", "list", "--data", data).Printed(t))
	assert.Contains(t, runHere(t, nil, "account", "list", "--json", "--data", data).Printed(t),
		`{"user":"`+ada+`","login":"ada","name":"Ada L.","role":"member"`)
}

func TestLinksBeforeTheFirstStartHaveTheConfiguredAddress(t *testing.T) {
	t.Parallel()
	for setting, want := range map[string]string{
		"log-level: info":                     "http://127.0.0.1:8080",
		"listen: ':9000'\nallow-guests: true": "http://127.0.0.1:9000",
		"domain: voice.example.org":           "https://voice.example.org",
		"public-url: https://example.org":     "https://example.org",
	} {
		config := filepath.Join(t.TempDir(), "hubbub.yaml")
		require.NoError(t, os.WriteFile(config, []byte(setting), 0o600))
		data := t.TempDir()
		for _, verb := range []string{"create", "reset"} {
			printed := runHere(t, nil, "account", verb, "ada", "--config", config, "--data", data).Printed(t)
			assert.Contains(t, "\n"+printed, "\n"+want+"/join#", "%s with %s", verb, setting)
		}
	}
}
