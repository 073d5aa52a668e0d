package main

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/godbus/dbus/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	external "hubbub/test/helpers/program"
)

const (
	portalName = "org.freedesktop.portal.Desktop"
	portalPath = "/org/freedesktop/portal/desktop"
	shortcuts  = "org.freedesktop.portal.GlobalShortcuts"
	session    = dbus.ObjectPath(portalPath + "/session/app/hubbub")
)

type (
	options  = map[string]dbus.Variant
	shortcut struct {
		ID      string
		Options options
	}
)

// mockPortal follows the interface descriptions of xdg-desktop-portal 1.21, which needs an app ID with a desktop entry.
type mockPortal struct {
	bus        *dbus.Conn
	home       string
	registered atomic.Bool
	cancels    atomic.Bool
}

func (p *mockPortal) Register(id string, _ options) *dbus.Error {
	_, err := os.Stat(filepath.Join(p.home, ".local", "share", "applications", id+".desktop"))
	p.registered.Store(err == nil)
	return nil
}

func (p *mockPortal) CreateSession(given options) (dbus.ObjectPath, *dbus.Error) {
	if _, named := given["session_handle_token"]; !named || !p.registered.Swap(false) {
		return "", dbus.NewError("org.freedesktop.portal.Error.NotAllowed", []any{"An app id is required"})
	}
	return p.respond("create", 0, options{"session_handle": dbus.MakeVariant(string(session))})
}

func (p *mockPortal) BindShortcuts(
	of dbus.ObjectPath, wanted []shortcut, _ string, _ options,
) (dbus.ObjectPath, *dbus.Error) {
	if p.cancels.Swap(false) || of != session {
		return p.respond("bind", 1, options{})
	}
	wanted[0].Options["trigger_description"] = dbus.MakeVariant("F8")
	return p.respond("bind", 0, options{"shortcuts": dbus.MakeVariant(wanted)})
}

// respond sends the Response even before the method returns.
func (p *mockPortal) respond(name string, code uint32, results options) (dbus.ObjectPath, *dbus.Error) {
	request := dbus.ObjectPath(portalPath + "/request/app/" + name)
	_ = p.bus.Emit(request, "org.freedesktop.portal.Request.Response", code, results)
	return request, nil
}

func TestWayland(t *testing.T) {
	t.Parallel()
	external.Find(t, "dbus-daemon")
	u := newUser(t, "linux")
	// This bus has no service folders, so it cannot start a real portal.
	config := filepath.Join(u.home, "bus.conf")
	require.NoError(t, os.WriteFile(config, []byte(`<busconfig><listen>unix:dir=`+u.home+`</listen>
		<policy context="default"><allow send_destination="*"/><allow receive_sender="*"/><allow own="*"/></policy>
		</busconfig>`), 0o600))
	address, _ := u.startDaemon("dbus-daemon", "--config-file="+config, "--print-address")
	u.env = append(u.env, "WAYLAND_DISPLAY=wayland-0", "DBUS_SESSION_BUS_ADDRESS="+address)

	w := u.start()
	w.enter(u.newLink())
	w.await("this Wayland desktop offers no global shortcuts")
	assert.Equal(t, 1, w.exitCode())

	bus, err := dbus.Connect(address)
	require.NoError(t, err)
	portal := &mockPortal{bus: bus, home: u.home}
	require.NoError(t, bus.Export(portal, portalPath, shortcuts))
	require.NoError(t, bus.Export(portal, portalPath, "org.freedesktop.host.portal.Registry"))
	_, err = bus.RequestName(portalName, 0)
	require.NoError(t, err)
	emit := func(signal string, of dbus.ObjectPath, id string) func() {
		return func() { require.NoError(t, bus.Emit(portalPath, shortcuts+"."+signal, of, id, uint64(0), options{})) }
	}

	portal.cancels.Store(true)
	w = u.start()
	w.await("canceled or denied")
	assert.Equal(t, 1, w.exitCode())

	w = u.start()
	w.await("Push to talk: F8. Mute: no key.")
	emit("Activated", portalPath+"/session/other/x", "deafen")()
	u.expect("mute", emit("Activated", session, "mute"))
	emit("Activated", session, "mute")() // key repeat
	u.expect("deafen", emit("Activated", session, "deafen"))
	assert.Equal(t, []string{"mute", "deafen"}, u.received())
	u.expect("press", emit("Activated", session, "press"))
	u.expect("release", emit("Deactivated", session, "press"))

	for _, end := range []func() error{
		func() error { return bus.Emit(session, "org.freedesktop.portal.Session.Closed", options{}) },
		bus.Close,
	} {
		w.kill()
		w = u.start()
		w.await("Push to talk: F8.")
		u.expect("press", emit("Activated", session, "press"))
		u.expect("release", func() { require.NoError(t, end()) })
		w.await("the desktop has closed the global shortcuts")
		assert.Equal(t, 1, w.exitCode())
	}
}
