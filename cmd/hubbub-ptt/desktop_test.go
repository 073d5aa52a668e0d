package main

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/jezek/xgb"
	"github.com/jezek/xgb/xproto"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	external "hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

var wine = flag.Bool("wine", false, "test the Windows build under Wine")

// pairAndPlay is the same on Windows and X11. It returns the running program, with Mouse 4 for push-to-talk.
func pairAndPlay(t *testing.T, u *user) *window {
	t.Helper()
	x, replaced, link := u.xdotool, u.newLink(), u.newLink()
	w := u.start()
	w.enter(u.url + "/r/tea")
	w.await("this is not a pairing link")
	w.enter(replaced)
	w.await("was replaced or revoked")
	w.enter(link)
	w.choose("for push to talk", "F8", x("keydown F8"), x("keyup F8"))
	w.choose("for mute", "F8", x("keydown F8"), x("keyup F8"))
	w.await("overlaps with the key for push to talk")
	w.choose("for mute", "Left Ctrl + M", x("keydown ctrl keydown m"), x("keyup m keyup ctrl"))
	w.choose("for deafen", "Mouse 5", x("mousedown 9"), x("mouseup 9"))
	w.choose("for voice whisper", "F9", x("keydown F9"), x("keyup F9"))
	w.await("Connected to")
	opened := u.connections.Load()

	u.expect("press", x("keydown shift keydown w keydown F8"))
	u.expect("press", x("keyup w keydown a")) // a renewal
	u.expect("release", x("keyup F8 keyup a keyup shift"))
	u.expect("deafen", x("key m key F7 key ctrl mousedown 9"))
	u.expect("mute", x("mouseup 9 keydown ctrl keydown m"))
	x("keyup m keyup ctrl")()
	u.expect("whisper", x("keydown F9"))
	u.expect("end_whisper", x("keyup F9"))
	u.MustLeaveRoom()
	x("keydown F8")()
	w.await("you are not in a voice room")
	u.expect("press", func() { u.In("tea") })
	assert.LessOrEqual(t, u.connections.Load(), opened, "connections")

	second := u.start()
	_ = second.input.Close() // it may have ended already
	second.await("already running")
	assert.Equal(t, 1, second.exitCode())

	u.expect("release", w.kill) // with the key held
	x("keyup F8")()
	toggles := slices.DeleteFunc(
		u.received(),
		func(action string) bool { return action != "mute" && action != "deafen" },
	)
	assert.Equal(t, []string{"deafen", "mute"}, toggles)

	w = u.start()
	w.await("Push to talk: F8. Mute: Left Ctrl + M. Deafen: Mouse 5.")
	u.expect("press", x("keydown F8"))
	u.expect("release", func() { link = u.newLink() })
	w.await("was replaced or revoked")
	x("keyup F8")()
	w.enter(link)
	w.await("Push to talk: F8.")
	w.enter("setup")
	w.enter("")
	w.choose("for push to talk", "Mouse 4", x("mousedown 8"), x("mouseup 8"))
	w.choose("for mute", "Esc", x("keydown Escape"), x("keyup Escape"))
	w.choose("for deafen", "Esc", x("keydown Escape"), x("keyup Escape"))
	w.choose("for voice whisper", "Esc", x("keydown Escape"), x("keyup Escape"))
	w.await("Push to talk: Mouse 4. Mute: no key. Deafen: no key.")
	u.expect("press", x("mousedown 8"))
	u.expect("release", x("mouseup 8"))
	assert.NotContains(t, w.output.String(), strings.TrimPrefix(link, u.url+"/#ptt="))
	return w
}

func TestX11(t *testing.T) {
	t.Parallel()
	external.Find(t, "Xvfb")
	u := newUser(t, "linux")
	display, stopX := u.startX()

	// A game in full screen grabs the keyboard and the mouse.
	game, err := xgb.NewConnDisplay(display)
	require.NoError(t, err)
	root := xproto.Setup(game).DefaultScreen(game).Root
	const async = xproto.GrabModeAsync
	_, err = xproto.GrabKeyboard(game, false, root, 0, async, async).Reply()
	require.NoError(t, err)
	_, err = xproto.GrabPointer(game, false, root, xproto.EventMaskButtonPress, async, async, 0, 0, 0).Reply()
	require.NoError(t, err)

	w := pairAndPlay(t, u)

	_, err = xproto.GetInputFocus(game).Reply() // follows all earlier events
	require.NoError(t, err)
	var talkKey, talkButton int
	for event, _ := game.PollForEvent(); event != nil; event, _ = game.PollForEvent() {
		const f8 = 74
		if key, is := event.(xproto.KeyPressEvent); is && key.Detail == f8 && key.State&xproto.ModMaskShift != 0 {
			talkKey++
		} else if button, is := event.(xproto.ButtonPressEvent); is && button.Detail == 8 {
			talkButton++
		}
	}
	game.Close()
	assert.Positive(t, talkKey, "the game gets the key too")
	assert.Equal(t, 2, talkButton, "the game gets the button too")

	u.expect("press", u.xdotool("mousedown 8"))
	u.expect("release", func() { require.NoError(t, w.Process.Signal(syscall.SIGHUP)) })
	assert.Equal(t, 0, w.exitCode())

	u.expect("press", func() { w = u.start() })
	require.NoError(t, w.input.Close()) // as when the desktop starts it
	u.expect("press", func() {})
	u.expect("release", stopX)
	w.await("lost the connection to the X display")
	assert.Equal(t, 1, w.exitCode())
}

func TestWindows(t *testing.T) {
	if !*wine {
		t.Skip("make wine runs it")
	}
	u := newUser(t, "windows")
	u.startX()
	// Without these libraries, Wine does not offer to download Mono and Gecko.
	u.env = append(u.env, "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=")
	u.command = append([]string{external.Find(t, "wine")}, u.command...)
	require.NoError(t, u.exec("wineboot", "--init").Run())
	addProcessPrng(t, u)
	// Wine sees only the input of its own windows, so one stands for the game.
	game := u.exec("wine", "notepad")
	require.NoError(t, game.Start())
	t.Cleanup(func() {
		_ = u.exec("wineserver", "--kill").Run() // of this HOME's prefix
		_ = u.exec("wineserver", "--wait").Run()
		_ = game.Wait()
	})
	wait.Success(t, "the game's window", func() error {
		return u.exec("xdotool", strings.Fields(
			"search --onlyvisible --name Notepad windowfocus mousemove --window %1 200 200")...).Run()
	})

	pairAndPlay(t, u)

	files, _ := filepath.Glob(u.home + "/.wine/drive_c/users/*/AppData/Roaming/hubbub-ptt/settings")
	require.Len(t, files, 1)
	stored, err := os.ReadFile(files[0])
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "hbr_")
}

// addProcessPrng gives the prefix the library that Go's runtime takes random numbers from (runtime/os_windows.go), if
// Wine is too old to have it, as Debian 12's is. It forwards to RtlGenRandom, which has the same parameters.
func addProcessPrng(t *testing.T, u *user) {
	t.Helper()
	library := u.home + "/.wine/drive_c/windows/system32/bcryptprimitives.dll"
	if _, err := os.Stat(library); err == nil {
		return
	}
	exports := []byte("LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n")
	require.NoError(t, os.WriteFile(filepath.Join(u.home, "exports.def"), exports, 0o600))
	output, err := u.exec("ld", "-m", "i386pep", "--shared", "--entry=0", "-o", library, "exports.def").CombinedOutput()
	require.NoError(t, err, "%s", output)
}
