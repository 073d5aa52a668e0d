package terminal

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// chatServer starts a server that admits guests and lets token users create persistent rooms.
func chatServer(t *testing.T, args ...string) *cli.Server {
	t.Helper()
	return cli.StartServer(t, nil, append([]string{"--allow-guests", cli.TestKey}, args...)...)
}

// tokenOf returns a token whose user ID is the lowercased name.
func tokenOf(t *testing.T, name string) string {
	t.Helper()
	return testclient.Sign(t, testclient.TestKey, jwt.MapClaims{
		"sub":    strings.ToLower(name),
		"name":   name,
		"exp":    time.Now().Add(time.Hour).Unix(),
		"hubbub": testclient.Speaker(testclient.Grants{"list": true}),
	})
}

// beaInTea has Bea, in another client, make the room tea and read its conversation.
func beaInTea(s *cli.Server) (bea *testclient.Person, tea string) {
	s.Helper()
	bea = s.Connect(s.T, client.ConnectParams{Token: tokenOf(s.T, "Bea"), Conversations: true})
	bea.MustMakeRoom("tea", client.RoomSettings{})
	return bea, bea.MustOpenConversation(client.OpenParams{Room: "tea"}).ID
}

// adaInTea has Ada open that room in a terminal.
func adaInTea(s *cli.Server) *terminal {
	s.Helper()
	return openTerminal(s.T, s.TempDir(), "chat", s.URL, "--room=tea", "--token="+tokenOf(s.T, "Ada"))
}

func TestChatPostsStdinAndReportsExitCode(t *testing.T) {
	t.Parallel()
	s, home := chatServer(t), t.TempDir()
	bea, tea := beaInTea(s)
	pipe := func(input string, args ...string) cli.Result {
		return cli.RunWithInput(t, home, input, append([]string{"chat", s.URL}, args...)...)
	}

	require.Equal(t, cli.Result{}, pipe("done\n", "--room=tea", "--name=Builder"))
	posts := scenario.Posts(bea, tea)
	require.Len(t, posts, 1, "the message was stored before the command exited")
	require.Equal(t, "done", posts[0].Text)
	require.Equal(t, "Builder", posts[0].From.Name)
	require.Equal(t, cli.Result{}, pipe("as a guest\n", "--room=tea"))
	bea.WantPost("as a guest")

	require.Zero(t, pipe("\x1b[32mok\x1b[0m a\nok b\n", "--room=tea", "--name=Builder").Code)
	bea.WantPost("ok a\nok b")
	require.Zero(t, pipe("one\ntwo\n", "--room=tea", "--name=Builder", "--lines").Code)
	bea.WantPost("one")
	bea.WantPost("two")
	require.Zero(t, pipe("Gr\xfc\xdfe\n", "--room=tea", "--name=Builder").Code)
	bea.WantPost("Grüße")
	long := pipe(strings.Repeat("x", 100_000)+"\nthe next line\n", "--room=tea", "--name=Builder", "--lines")
	bea.WantPost("the next line")
	require.Equal(t, cli.ExitFailed, long.Code)
	require.Contains(t, long.Stderr, "1 lines were longer")
	require.Equal(t, cli.Result{}, pipe("", "--room=tea"), "a search without results")
	require.Zero(t, pipe("both", "--room=tea", "--json").Code)
	bea.WantPost("both")
	require.Zero(t, pipe("psst", "--to=bea", "--token="+tokenOf(t, "Ada")).Code)
	require.NotEqual(t, tea, bea.WantPost("psst").Conversation)

	pipe("lost", "--name=Builder").WantRefusal(t, cli.ExitFailed)                  // no destination
	pipe("lost", "--room=nobody", "--name=Builder").WantRefusal(t, cli.ExitFailed) // would not be persisted
	pipe("lost", "--room=tea", "--token=nonsense").WantRefusal(t, cli.ExitFailed)  // not authorized
	s.Signal(syscall.SIGTERM)
	require.Equal(t, cli.ExitFailed, pipe("lost", "--room=tea", "--name=Builder").Code)
}

func TestChatInteractive(t *testing.T) {
	t.Parallel()
	s := chatServer(t)
	bea, tea := beaInTea(s)
	bea.MustMakeRoom("茶馆", client.RoomSettings{})
	bea.MustPost(tea, "还有谁在?")

	ada := adaInTea(s)
	ada.sees("#tea", "#茶馆", "Bea 还有谁在?")
	ada.types("我在! 👩‍💻\r")
	post := bea.WantPost("我在! 👩‍💻")

	_, err := bea.React(t.Context(), tea, post.Seq, "👋", false)
	require.NoError(t, err)
	_, err = bea.Post(t.Context(),
		client.PostParams{Conversation: tea, Text: "@Ada 喝茶吗?", Reply: post.Seq, Mentions: []string{"ada"}})
	require.NoError(t, err)
	ada.sees("👋 1", "╭ Ada: 我在!", "┃", "@Ada 喝茶吗?")

	ada.types("@be\t好\r")
	require.Equal(t, []string{"bea"}, bea.WantPost("@Bea 好").Mentions)
	ada.types(":w bea 悄悄话\r")
	whisper := bea.WantPost("悄悄话")
	require.NotEqual(t, tea, whisper.Conversation)
	ada.sees("@Bea", "悄悄话")
	ada.types(":j 茶\t\r")
	ada.sees("No messages yet.")
	bea.MustPost(whisper.Conversation, "听到了")
	ada.sees("Bea whispers: 听到了")
	ada.types(":r 好的\r")
	bea.WantPost("好的")

	ada.types(":olu\r")
	ada.sees("2 online", "Ada", "Bea")
	ada.types("\x1b")
	ada.seesNoMore("2 online")
	ada.types(":nonsense\r")
	ada.sees("Unknown command :nonsense")
	ada.types("\x15:j tea\r") // ctrl+u empties the line
	ada.sees("喝茶吗?")

	ada.types("\x1b")
	ada.sees("r reply")
	ada.types("r")
	ada.sees("Esc cancels the reply")
	ada.types("答\r")
	require.Equal(t, 4, bea.WantPost("答").Reply)

	ada.resize(50, 20)
	ada.sees("喝茶吗?")
	ada.seesNoMore("#茶馆") // a narrow screen has no list of rooms
	ada.types(":q\r")
	require.Zero(t, ada.code())
}

func TestTerminalPostsOnlyKnownSlashCommands(t *testing.T) {
	t.Parallel()
	s := chatServer(t)
	bea, tea := beaInTea(s)
	dice := s.Connect(t, client.ConnectParams{Token: s.Owner(t, s.OwnersLink()).MustMakeBot("Dice").Token})
	require.NoError(t, dice.SetCommands(t.Context(), map[string]string{"roll": "Rolls dice"}))
	bea.WantCommand(tea, "roll")
	ada := adaInTea(s)
	ada.sees("No messages yet.")

	ada.types("/dm Bea private\r")
	ada.sees("unknown command /dm", "/dm Bea private")
	ada.types("\x15/roll 2d6\r") // ctrl+u clears the line
	bea.WantPost("/roll 2d6")
	ada.types(" /shrug\r")
	bea.WantPost("/shrug")
	require.Len(t, scenario.Posts(bea, tea), 2)
}

func TestChatResumesWithoutMessageLoss(t *testing.T) {
	t.Parallel()
	// Connections of other tests have ports of 127.0.0.1: one could take that of the dead server.
	arguments := []string{"--data=" + t.TempDir(), "--listen=" + cli.ClosedAddress(t)}
	s := chatServer(t, arguments...)
	bea, tea := beaInTea(s)
	ada := adaInTea(s)
	ada.sees("No messages yet.")
	bea.MustPost(tea, "before")
	ada.sees("before")

	s.Signal(syscall.SIGKILL)
	ada.sees("Connection lost")
	ada.types("written meanwhile\r")
	ada.sees("… written meanwhile")

	bea = chatServer(t, arguments...).Reader(t, "bea")
	bea.MustPost(bea.MustOpenConversation(client.OpenParams{Room: "tea"}).ID, "after")
	ada.seesNoMore("… written meanwhile") // the server has stored it, perhaps before Bea joined
	ada.sees("before", "after", "written meanwhile")
	ada.seesNoMore("Connection lost")
	var texts []string
	for _, p := range scenario.Posts(bea, tea) {
		texts = append(texts, p.Text)
	}
	require.ElementsMatch(t, []string{"before", "after", "written meanwhile"}, texts)
}

func TestChatStripsTerminalEscapes(t *testing.T) {
	t.Parallel()
	s := chatServer(t)
	bea, tea := beaInTea(s)
	bea.MustPost(tea, "\x1b]0;owned\x07\x1b[2J\x1b[?1049l\x07hi\u009b31m\x1b]52;c;b3duZWQ=\x07 there")
	ada := adaInTea(s)
	ada.sees("Bea hi31m there", "#tea")
	bea.MustPost(tea, "\x07\x1bc\x1b[Hlater")
	ada.sees("Bea hi31m there", "later", "#tea")
	ada.mu.Lock()
	defer ada.mu.Unlock()
	require.Zero(t, ada.bells)
	require.Contains(t, ada.title, "tea")
	require.True(t, ada.screen.IsAltScreen())
}

func TestChatPersistsSignIn(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil)
	home := t.TempDir()
	owner := openTerminal(t, home, "chat", s.OwnersLink())
	owner.sees("Your name:")
	owner.types("陈晨\r")
	owner.sees("Login:")
	owner.types("chen\r")
	owner.sees("Password")
	owner.types("correct horse\r")
	owner.sees("Type :j ROOM")
	require.NotContains(t, owner.text(), "correct horse")
	owner.types(":q\r")
	require.Zero(t, owner.code())

	var kept []string
	require.NoError(t, filepath.WalkDir(home, func(path string, d fs.DirEntry, err error) error {
		if !d.IsDir() {
			kept = append(kept, path)
		}
		return err
	}))
	require.Len(t, kept, 1)
	info, err := os.Stat(kept[0])
	require.NoError(t, err)
	require.Equal(t, fs.FileMode(0o600), info.Mode().Perm())

	again := openTerminal(t, home, "chat", s.URL)
	again.sees("Type :j ROOM")
	again.types(":olu\r")
	again.sees("1 online", "陈晨")
	again.types("\x03\x03") // ctrl+c closes the list, and leaves
	require.Zero(t, again.code())

	require.Zero(t, cli.RunWithInput(t, home, "", "chat", s.URL, "--sign-out").Code)
	elsewhere := openTerminal(t, home, "chat", s.URL, "--login=chen")
	elsewhere.sees("Password:")
	elsewhere.types("wrong horse\r")
	require.Equal(t, cli.ExitFailed, elsewhere.code())
	guest := openTerminal(t, home, "chat", s.URL)
	guest.sees("Login (leave empty to join as a guest):")
	guest.types("\r")
	guest.sees("Your name:")
	guest.types("Gast\r")
	guest.sees("Type :j ROOM")
}

// program starts `hubbub chat` in the room tea. Its standard input is /dev/null, as where no
// terminal is.
func program(s *cli.Server, name string, args ...string) *cli.Child {
	s.Helper()
	args = append([]string{"chat", s.URL, "--room=tea", "--token=" + tokenOf(s.T, name)}, args...)
	return cli.Launch(s.T, cli.Command(s.T, []string{"HOME=" + s.TempDir()}, args...))
}

// greets posts greetings until the programs respond, which is the only sign that they are ready.
func greets(who *testclient.Person, conversation string, noticed func() bool) {
	who.T.Helper()
	pace := time.NewTicker(300 * time.Millisecond) // stay under the rate limit
	defer pace.Stop()
	wait.Until(who.T, "the bots read the room", func() bool {
		who.MustPost(conversation, "hello")
		<-pace.C
		return noticed()
	})
}

func TestChatFollowPrintsMessages(t *testing.T) {
	t.Parallel()
	s := chatServer(t)
	bea, tea := beaInTea(s)
	lines, objects := program(s, "Reader"), program(s, "Parser", "--json")
	greets(bea, tea, func() bool { return lines.Stdout.String() != "" && objects.Stdout.String() != "" })
	bea.MustPost(tea, "two\nlines \x1b[31m\u009b\\")
	const lineWithTwo = `(.*two.*)\n`
	fields := strings.Split(lines.Await(&lines.Stdout, lineWithTwo), "\t")
	require.Equal(t, []string{"tea", "Bea", `two\nlines \\`}, fields[1:])
	var got struct {
		In   struct{ Kind, Name string }
		Post client.Post
	}
	require.NoError(t, json.Unmarshal([]byte(objects.Await(&objects.Stdout, lineWithTwo)), &got))
	require.Equal(t, "room", got.In.Kind)
	require.Equal(t, "tea", got.In.Name)
	require.Equal(t, "two\nlines \x1b[31m\u009b\\", got.Post.Text)
	require.NotContains(t, objects.Stdout.String(), "\u009b")
}

func TestChatProgramsReplyOnlyToHumans(t *testing.T) {
	t.Parallel()
	tier.All(t)
	s := chatServer(t)
	bea, tea := beaInTea(s)
	start := func(name string) *cli.Child {
		return program(
			s,
			name,
			"--timeout=5s",
			"--exec",
			`text=$(cat); case "$text" in *:\"hang\"*) sleep 1000;; *:\"fail\"*) echo no; exit 1;; *) echo `+name+` heard it;; esac`,
		)
	}
	// answers reports whether both programs have replied to this message or a later one.
	answers := func(from int) bool {
		automatic := make(map[string]bool)
		for _, e := range testclient.Received[client.PostEvent](bea, "post") {
			if e.Post.Reply >= from {
				automatic[e.Post.Text] = e.Post.Automatic
			}
		}
		return automatic["echo heard it"] && automatic["parrot heard it"]
	}
	// Replies are rate limited per user, and a slow start takes any number of greetings, so they are not Bea's.
	greeter := s.Reader(t, "greeter")
	echo := start("echo")
	greets(greeter, tea, func() bool { return len(echo.Stderr.Lines("rate limit exceeded")) > 0 })
	start("parrot")
	greets(greeter, tea, func() bool { return answers(1) })

	bea.MustPost(tea, "fail")
	bea.MustPost(tea, "hang")
	last := bea.MustPost(tea, "the end").Seq
	wait.Until(t, "both reply", func() bool { return answers(last) })
	echo.Await(&echo.Stderr, `(exit status 1)`)
	echo.Await(&echo.Stderr, `(timed out after 5s)`)
	require.Empty(t, echo.Stdout.String())
	automatic := make(map[int]bool)
	for _, p := range scenario.Posts(bea, tea) {
		automatic[p.Seq] = p.Automatic
		require.False(t, p.Automatic && automatic[p.Reply], "a bot replied to a bot: %q", p.Text)
		require.NotEqual(t, "no", p.Text)
	}
}
