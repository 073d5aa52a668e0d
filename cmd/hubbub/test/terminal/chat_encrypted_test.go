package terminal

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// encryptedHost is Bea, the host of the encrypted room "plans".
type encryptedHost struct {
	*testclient.Person
	keys *client.Encryption
	url  string // of the room, without the key
}

func beaInPlans(s *cli.Server) encryptedHost {
	s.Helper()
	keys, err := client.NewEncryption("plans", client.GenerateRoomKey())
	require.NoError(s, err)
	bea := s.Connect(s.T, client.ConnectParams{Name: "Bea"})
	bea.MustJoin(client.JoinParams{Room: "plans", Encryption: keys})
	return encryptedHost{bea, keys, s.URL + "/r/plans"}
}

func (h encryptedHost) link() string { return h.url + "#k=" + h.keys.Key() }

// reads waits for a message, and returns its sender.
func (h encryptedHost) reads(want string, asWhisper bool) client.User {
	h.T.Helper()
	return testclient.Await(h.Person, "chat", func(m client.Message) bool {
		text, whisper, _ := h.keys.Open(m)
		return text == want && whisper == asWhisper
	}).User
}

func (h encryptedHost) changesKey(without ...string) {
	h.T.Helper()
	_, err := h.ChangeKey(wait.Context(h.T), without...)
	require.NoError(h.T, err)
}

func TestChatInEncryptedRoom(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--log-level=debug")
	bea := beaInPlans(s)
	first := bea.keys.Key()
	bea.MustChat("said before")

	ada := openTerminal(t, t.TempDir(), "chat", bea.link(), "--name=Ada")
	ada.sees("#plans", "End-to-end encrypted", "said before")
	if runtime.GOOS == "linux" {
		arguments, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", ada.cmd.Process.Pid))
		require.NoError(t, err)
		require.Contains(t, string(arguments), "#k=xxxx")
	}
	ada.types("meet at dawn\r")
	user := bea.reads("meet at dawn", false).ID

	bea.changesKey()
	ada.sees("A host changed the room's link")
	bea.MustChat("said after")
	ada.sees("said before", "said after")
	ada.types(":link\r")
	ada.sees(bea.link())
	ada.types(":w Bea your eyes only\r")
	bea.reads("your eyes only", true)
	_, err := bea.Whisper(wait.Context(t), user, "and yours", "")
	require.NoError(t, err)
	ada.sees("and yours")

	ada.types(":q\r")
	require.Zero(t, ada.code())
	for _, secret := range []string{first, bea.keys.Key(), "at dawn", "eyes only"} {
		require.NotContains(t, s.Stderr.String(), secret)
	}
}

func TestChatScriptsInEncryptedRoom(t *testing.T) {
	t.Parallel()
	s, home := cli.StartServer(t, nil), t.TempDir()
	bea := beaInPlans(s)
	key := bea.keys.Key()
	run := func(env string, args ...string) *cli.Child {
		variables := []string{"HOME=" + home, "XDG_CONFIG_HOME=" + home}
		if env != "" {
			variables = append(variables, "HUBBUB_ROOM_KEY="+strings.TrimSpace(env))
		}
		cmd := cli.Command(t, variables, append([]string{"chat", "--name=Builder"}, args...)...)
		cmd.Stdin = strings.NewReader("done " + env[:min(len(env), 1)])
		return cli.Launch(t, cmd)
	}
	require.Equal(t, cli.Result{}, run(key, bea.url).End())
	bea.reads("done "+key[:1], false)
	require.Equal(t, cli.Result{}, run("", bea.url+"%23k="+key, "--to=Bea").End())
	bea.reads("done", true)

	s.Connect(t, client.ConnectParams{Name: "Cem"}).In("open")
	require.Contains(t, run(" ", s.URL+"/r/open").End().Stderr, "HUBBUB_ROOM_KEY is empty")
	for url, says := range map[string]string{
		bea.url:                                    "use its full link",
		s.URL + "/r/open#Zk3_pQ7x-Lm9aB2c":         "damaged or incomplete",
		bea.url + "#k=" + key[:20]:                 "damaged or incomplete",
		s.URL + "/r/open#k=" + key:                 "an unencrypted room has that name",
		s.URL + "/r/none#k=" + key:                 "nobody else is in",
		bea.url + "#k=" + client.GenerateRoomKey(): "wrong key",
	} {
		refused := run("", url).End()
		refused.WantRefusal(t, cli.ExitFailed, says)
		require.NotContains(t, refused.Stderr, key[:10])
	}

	following := run("", bea.link(), "--follow", "--name=Reader")
	reader := testclient.Await(bea.Person, "chat", func(m client.Message) bool { return m.User.Name == "Reader" }).User
	bea.changesKey(reader.ID)
	following.End().WantRefusal(t, cli.ExitFailed, "link was changed")
	run(key, bea.url).End().WantRefusal(t, cli.ExitFailed, "link was changed")
}

func TestChatSendsAKeyLinkOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	s, home := cli.StartServer(t, nil), t.TempDir()
	cem, link := s.Guest(t, "Cem").In("open"), "https://example.org/r/plans#k="+client.GenerateRoomKey()
	send := func(flags ...string) cli.Result {
		cmd := cli.Command(t, []string{"HOME=" + home, "XDG_CONFIG_HOME=" + home},
			append([]string{"chat", "--name=Builder", s.URL + "/r/open"}, flags...)...)
		cmd.Stdin = strings.NewReader(link)
		return cli.Launch(t, cmd).End()
	}
	send().WantRefusal(t, cli.ExitFailed, "--allow-key-links")
	require.Equal(t, cli.Result{}, send("--allow-key-links"))
	testclient.Await(cem, "chat", func(m client.Message) bool { return m.Text == link })
}
