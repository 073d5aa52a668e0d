package phone

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone"
	"hubbub/service/media/phone/telephony"
	"hubbub/signaling/client"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/wait"
)

// freePort returns a port that was free for TCP and UDP, for programs that cannot be told 0.
func freePort(t *testing.T) uint16 {
	t.Helper()
	for {
		stream, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		datagrams, err := net.ListenPacket("udp", stream.Addr().String())
		require.NoError(t, stream.Close())
		if err == nil {
			require.NoError(t, datagrams.Close())
			return stream.Addr().(*net.TCPAddr).AddrPort().Port()
		}
	}
}

// run starts a program that ends with the test. The result waits for it to succeed.
func run(t *testing.T, folder, path string, args ...string) (output *logcapture.Text, succeeded func()) {
	t.Helper()
	cmd, output, ended := exec.CommandContext(t.Context(), path, args...), new(logcapture.Text), make(chan struct{})
	cmd.Dir, cmd.Stdout, cmd.Stderr = folder, output, output
	require.NoError(t, cmd.Start())
	var err error
	go func() {
		defer close(ended)
		err = cmd.Wait()
	}()
	t.Cleanup(func() {
		if <-ended; t.Failed() {
			t.Log(output)
		}
	})
	return output, func() {
		wait.Receive(t, "the end of "+path, ended)
		require.NoError(t, err)
	}
}

// sipp runs a scenario once. keys replaces its comment KEYS.
func sipp(t *testing.T, name, keys, transport string, args ...string) (succeeded func()) {
	t.Helper()
	path, folder := program.Find(t, "sipp"), t.TempDir()
	scenario, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(folder, name),
		[]byte(strings.Replace(string(scenario), "<!-- KEYS -->", keys, 1)), 0o600))
	_, succeeded = run(t, folder, path, append(
		args,
		"-sf",
		name,
		"-m",
		"1",
		"-nostdin",
		"-t",
		map[string]string{"UDP": "u1", "TCP": "t1"}[transport],
		"-i",
		"127.0.0.1",
		"-bind_local",
		"-ci",
		"127.0.0.1",
		"-mi",
		"127.0.0.1",
		"-mp",
		strconv.Itoa(int(freePort(t))),
	)...)
	return succeeded
}

func TestRegistersAtSIPp(t *testing.T) {
	for _, transport := range []string{"UDP", "TCP"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			port := freePort(t)
			succeeded := sipp(t, "registrar.xml", "", transport, "-p", strconv.Itoa(int(port)))
			uri, err := telephony.ParseURI(
				fmt.Sprintf("sip:hubbub:p@ss:word@127.0.0.1:%d;transport=%s", port, transport),
			)
			require.NoError(t, err)
			o := newOffice(t,
				func(sip *telephony.Config, _ *phone.Settings) { sip.Trunk, sip.Domain = uri, "provider.test" })
			wait.Until(t, "the registration", o.agent.Registered)
			o.Stop()
			succeeded()
			require.NotContains(t, o.log.String(), "p@ss")
		})
	}
}

const sippKey = `<send retrans="500"><![CDATA[
	INFO sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
	Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
	From: <sip:+15550101234@provider.test>;tag=carrier
	To: <sip:hubbub@provider.test>[peer_tag_param]
	Call-ID: [call_id]
	CSeq: %d INFO
	Content-Type: application/dtmf-relay
	Content-Length: [len]

	Signal=%c
]]></send><recv response="200" />`

func TestSIPpCallsIn(t *testing.T) {
	for _, transport := range []string{"UDP", "TCP"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			program.Find(t, "sipp")
			o := newOffice(t, nil).open()
			var keys strings.Builder
			for i, digit := range o.pin {
				fmt.Fprintf(&keys, sippKey, 10+i, digit)
			}
			var succeeded func()
			carrier := nextPhone(o.host, func() {
				succeeded = sipp(t, "carrier.xml", keys.String(), transport, "-p", strconv.Itoa(int(freePort(t))),
					"-rtp_echo", o.agent.Address().String())
			})
			o.heard.Want(t, carrier, studio.HostTone) // SIPp echoes what it hears
			o.host.MustModerate(client.Order{Participant: carrier.ID, Action: "remove"})
			succeeded()
		})
	}
}
