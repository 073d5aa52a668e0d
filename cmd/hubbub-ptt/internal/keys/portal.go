package keys

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/godbus/dbus/v5"

	"hubbub/cmd/internal/remote"
)

// See https://flatpak.github.io/xdg-desktop-portal/docs/doc-org.freedesktop.portal.GlobalShortcuts.html.
const (
	portalName = "org.freedesktop.portal.Desktop"
	portalPath = "/org/freedesktop/portal/desktop"
	shortcuts  = "org.freedesktop.portal.GlobalShortcuts"
	appID      = "org.hubbub.PushToTalk"
)

var errPortalClosed = errors.New("the desktop has closed the global shortcuts")

type (
	options  = map[string]dbus.Variant
	shortcut struct {
		ID      string
		Options options
	}
)

// portal is a connection to the session bus that receives the desktop portal's signals.
type portal struct {
	dbus.BusObject

	signals chan *dbus.Signal
}

// WatchPortal is [Watch] for Wayland, where the desktop lets the user choose the keys and reports only those. It calls
// ready with their names.
func WatchPortal(ctx context.Context, handler Handler, ready func(names map[remote.Action]string)) error {
	press, whisper := limitKey(handler, remote.Press), limitKey(handler, remote.Whisper)
	defer press.close()
	defer whisper.close()
	// The default handler may reorder signals, and so a press and its release.
	bus, err := dbus.SessionBusPrivateNoAutoStartup(
		dbus.WithContext(ctx), dbus.WithSignalHandler(dbus.NewSequentialSignalHandler()))
	if err != nil {
		return unsupported(err)
	}
	defer bus.Close() //nolint:errcheck // this ends the portal's session
	p := portal{bus.Object(portalName, portalPath), make(chan *dbus.Signal, 1)}
	bus.Signal(p.signals)
	if err := bus.Auth(nil); err != nil {
		return unsupported(err)
	}
	if err := errors.Join(bus.Hello(), bus.AddMatchSignal(dbus.WithMatchSender(portalName)),
		bus.AddMatchSignal(dbus.WithMatchMember("NameOwnerChanged"), dbus.WithMatchArg(0, portalName))); err != nil {
		return unsupported(err)
	}
	session, names, err := p.bind()
	if err != nil {
		return err
	}
	ready(names)
	down := make(map[remote.Action]bool) // a desktop may repeat Activated while the key is held
	for {
		signal, err := p.next()
		if err != nil {
			return err
		}
		activated := signal.Name == shortcuts+".Activated"
		if !activated && signal.Name != shortcuts+".Deactivated" || len(signal.Body) < 2 || signal.Body[0] != session {
			continue
		}
		id, _ := signal.Body[1].(string)
		switch action := remote.Action(id); action {
		case remote.Press:
			press.hold(activated)
		case remote.Whisper:
			whisper.hold(activated)
		case remote.Mute, remote.Deafen:
			if activated && !down[action] {
				handler.Toggle(action)
			}
			down[action] = activated
		default:
		}
	}
}

func unsupported(cause error) error {
	return fmt.Errorf("this Wayland desktop offers no global shortcuts (%w). "+
		"Log in with X11, or bind keys to `hubbub remote` in the desktop's settings", cause)
}

// bind creates a session with the shortcuts. The desktop may show a dialog.
func (p portal) bind() (session dbus.ObjectPath, names map[remote.Action]string, _ error) {
	// Since 1.21 the portal needs an app ID, which must name a desktop entry. Older ones have no registry, and a newer
	// one reports the failure in CreateSession.
	if writeDesktopEntry() == nil {
		p.Call("org.freedesktop.host.portal.Registry.Register", 0, appID, options{})
	}
	created, err := p.request("CreateSession", options{"session_handle_token": dbus.MakeVariant("hubbub")})
	if err != nil {
		return "", nil, unsupported(err)
	}
	session = dbus.ObjectPath(fmt.Sprint(created["session_handle"].Value()))
	describe := func(action remote.Action, text string) shortcut {
		return shortcut{string(action), options{"description": dbus.MakeVariant(text)}}
	}
	result, err := p.request("BindShortcuts", session, []shortcut{
		describe(remote.Press, "Push to talk"), describe(remote.Mute, "Toggle mute"),
		describe(remote.Deafen, "Toggle deafen"), describe(remote.Whisper, "Voice whisper"),
	}, "", options{})
	if err != nil {
		return "", nil, fmt.Errorf("cannot bind the global shortcuts: %w", err)
	}
	var bound []shortcut
	if list, found := result["shortcuts"]; found {
		err = list.Store(&bound)
	}
	names = make(map[remote.Action]string)
	for _, s := range bound {
		names[remote.Action(s.ID)], _ = s.Options["trigger_description"].Value().(string)
	}
	return session, names, err
}

// request calls a method, and waits for the Response signal of the request that it returns.
func (p portal) request(method string, args ...any) (results options, _ error) {
	var handle dbus.ObjectPath
	if err := p.Call(shortcuts+"."+method, 0, args...).Store(&handle); err != nil {
		return nil, err
	}
	for {
		signal, err := p.next()
		if err != nil {
			return nil, err
		}
		if signal.Path != handle || signal.Name != "org.freedesktop.portal.Request.Response" {
			continue
		}
		var code uint32
		if err = dbus.Store(signal.Body, &code, &results); err == nil && code != 0 {
			err = errors.New("the request was canceled or denied")
		}
		return results, err
	}
}

// next returns the next signal, or an error once the session, the portal or the bus is gone.
func (p portal) next() (*dbus.Signal, error) {
	signal, open := <-p.signals
	if !open || signal.Name == "org.freedesktop.portal.Session.Closed" ||
		// The second argument is the previous owner, which is empty when the bus starts the portal.
		signal.Name == "org.freedesktop.DBus.NameOwnerChanged" && len(signal.Body) > 1 && signal.Body[1] != "" {
		return nil, errPortalClosed
	}
	return signal, nil
}

// writeDesktopEntry adds this program to the user's applications (Desktop Entry Specification, "The Exec key").
func writeDesktopEntry() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	data := os.Getenv("XDG_DATA_HOME")
	if data == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return err
		}
		data = filepath.Join(home, ".local", "share")
	}
	folder := filepath.Join(data, "applications")
	quoted := strings.NewReplacer(`\`, `\\\\`, `"`, `\\"`, "`", "\\\\`", "$", `\\$`, "%", "%%").Replace(program)
	entry := "[Desktop Entry]\nType=Application\nName=Hubbub push-to-talk\nTerminal=true\nExec=\"" + quoted + "\"\n"
	//nolint:gosec // the user's own folder
	return errors.Join(os.MkdirAll(folder, 0o700),
		os.WriteFile(filepath.Join(folder, appID+".desktop"), []byte(entry), 0o600))
}
