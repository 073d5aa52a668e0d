package trunk

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

// findKamailio prefers the copy that scripts/install-test-deps unpacks, since the package would start a service.
func findKamailio(t *testing.T) (path, libraries string) {
	t.Helper()
	path, err := filepath.Abs(program.Find(t, "kamailio", "../../../../.cache/kamailio/usr/sbin/kamailio"))
	require.NoError(t, err)
	found, _ := filepath.Glob(filepath.Join(path, "..", "..", "lib", "*", "kamailio"))
	require.NotEmpty(t, found, "Kamailio's modules")
	return path, found[0]
}

// startKamailio runs testdata/kamailio.cfg. It forks calls to the phones, and dispatches to the first live server.
func startKamailio(t *testing.T, desk, mobile *server, servers ...*testAgent) (netip.AddrPort, *logcapture.Text) {
	t.Helper()
	path, libraries := findKamailio(t)
	reserved, err := net.Listen("tcp", anyPort)
	require.NoError(t, err)
	address, folder, list := reserved.Addr().(*net.TCPAddr).AddrPort(), t.TempDir(), ""
	require.NoError(t, reserved.Close())
	for i, s := range servers {
		list += fmt.Sprintf("1 sip:%s 0 %d\n", s.Address(), len(servers)-i)
	}
	config := strings.NewReplacer("{PROXY}", address.String(), "{FOLDER}", folder, "{DESK}", desk.address.String(),
		"{MOBILE}", mobile.address.String()).Replace(logcapture.File(t, "testdata/kamailio.cfg"))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "kamailio.cfg"), []byte(config), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "dispatcher.list"), []byte(list), 0o600))

	cmd := exec.Command(path, "-DD", "-E", "-m", "16", "-M", "4", "-L", filepath.Join(libraries, "modules"),
		"-Y", folder, "-w", folder, "-f", filepath.Join(folder, "kamailio.cfg"))
	log := new(logcapture.Text)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"LD_LIBRARY_PATH=" + libraries}, log, log
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // with its workers
		_ = cmd.Wait()
		if assert.Empty(t, log.Lines("insane")); t.Failed() {
			t.Log(log)
		}
	})
	wait.Success(t, "Kamailio", func() error {
		conn, err := net.Dial("tcp", address.String())
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return address, log
}

// callThrough calls a user through a proxy, and has the caller follow the recorded route from then on.
func callThrough(t *testing.T, proxy netip.AddrPort, user string) (caller *client, routed func(string) string) {
	t.Helper()
	caller = newClient(t, udp, proxy)
	offer, _ := sdp(t, "sendrecv")
	invite := caller.request("INVITE", 1, offer, "Contact: <sip:caller@"+caller.conn.LocalAddr().String()+">")
	response := caller.exchange(strings.Replace(invite, "sip:hubbub@", "sip:"+user+"@", 1))
	require.Equal(t, 200, response.Status())
	caller.to = response.Header("To")
	routes := splitText([]byte(response.Message)).values("Record-Route")
	slices.Reverse(routes)
	routed = func(request string) string {
		return strings.Replace(request, "sip:hubbub@trunk.test SIP/2.0",
			strings.Trim(response.Header("Contact"), "<>")+" SIP/2.0\r\nRoute: "+strings.Join(routes, ", "), 1)
	}
	caller.send(routed(caller.request("ACK", 1, "")))
	return caller, routed
}

func TestKamailioAsProvider(t *testing.T) {
	findKamailio(t)
	for _, transport := range []string{udp, tcp} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			desk, mobile := listen(t, udp, anyPort, nil), listen(t, udp, anyPort, nil)
			proxy, _ := startKamailio(t, desk, mobile)
			a := start(t, telephony.Config{Domain: "trunk.test", Trunk: telephony.URI{
				User: "ada", AuthUser: "id7", Password: "hunter2",
				Host: "127.0.0.1", Port: proxy.Port(), Transport: transport,
			}})
			a.register()
			wait.Until(t, "the registration", a.Registered)

			caller, routed := callThrough(t, proxy, "ada")
			incoming := wait.Receive(t, "the call", a.calls)
			for i := range len(pin) {
				caller.send(routed(caller.key(2+i, pin[i])))
			}
			assert.Equal(t, pin, keysOf(t, incoming, len(pin)))
			assert.Equal(t, 200, caller.exchange(routed(caller.request("BYE", 12, ""))).Status())

			// Both phones are picked up, the mobile just as the proxy cancels it.
			answer, _ := sdp(t, "sendrecv")
			desk.follow(func(m message) {
				m.respondAs("desk", "200 OK", answer, "Contact: <sip:desk@"+desk.address.String()+">")
			})
			mobile.follow(func(m message) {
				m.respondAs("mobile", map[bool]string{true: "180 Ringing", false: "200 OK"}[m.Is("INVITE")], "")
			})
			outgoing := a.mustDial()
			mobile.await(1, "CANCEL")
			mobile.await(1, "INVITE").
				respondAs("mobile", "200 OK", answer, "Contact: <sip:mobile@"+mobile.address.String()+">")
			mobile.await(1, "ACK")
			mobile.await(1, "BYE")
			desk.await(1, "ACK")
			assert.Empty(t, desk.got("BYE"))
			outgoing.HangUp()
			desk.await(1, "BYE")
		})
	}
}

func TestKamailioAvoidsADrainingNode(t *testing.T) {
	findKamailio(t)
	t.Parallel()
	first, second, phone := start(t, fromLoopback()), start(t, fromLoopback()), listen(t, udp, anyPort, nil)
	proxy, log := startKamailio(t, phone, phone, first, second)
	caller, routed := callThrough(t, proxy, "hubbub")
	running := wait.Receive(t, "a call at the first node", first.calls)

	first.Drain()
	wait.Until(t, "the probe", func() bool { return len(log.Lines("server down: sip:"+first.Address().String())) > 0 })
	callThrough(t, proxy, "hubbub")
	wait.Receive(t, "a call at the second node", second.calls)
	caller.send(routed(caller.key(2, '5')))
	assert.Equal(t, "5", keysOf(t, running, 1))
}
