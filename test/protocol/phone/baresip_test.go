package phone

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"math"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone"
	"hubbub/service/media/phone/telephony"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/resample"
	"hubbub/signaling/client"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// testCertificate returns the certificate of httptest, which is valid for 127.0.0.1.
func testCertificate() tls.Certificate {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	return s.TLS.Certificates[0]
}

// softphone is baresip, humming callerTone. It listens for TLS on port+1.
type softphone struct {
	t       *testing.T
	folder  string
	port    uint16
	rate    int
	control net.Conn
	output  *logcapture.Text
}

// startSoftphone takes the parameters of baresip's account, and the sample rate of its codec.
func startSoftphone(t *testing.T, account string, rate int) *softphone {
	t.Helper()
	path := program.Find(t, "baresip")
	s := &softphone{t: t, folder: t.TempDir(), rate: rate}
	certificate := testCertificate()
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	require.NoError(t, err)
	write := func(name, content string) {
		require.NoError(t, os.WriteFile(filepath.Join(s.folder, name), []byte(content), 0o600))
	}
	write(
		"tls.pem",
		string(
			pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]}),
		)+string(
			pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
		),
	)
	write("accounts", "<sip:+15550101234@127.0.0.1"+account+";regint=0;answermode=auto\n")
	write("hum.wav", humFile(rate))
	// baresip cannot be told port 0, and exits if its ports have been taken meanwhile.
	wait.Until(t, "baresip", func() bool {
		control := freePort(t)
		s.port = freePort(t)
		write("config", fmt.Sprintf(`sip_listen 127.0.0.1:%d
ctrl_tcp_listen 127.0.0.1:%d
net_interface 127.0.0.1
sip_certificate tls.pem
audio_source aufile,hum.wav
audio_player aubridge,nowhere
audio_alert aubridge,alert
snd_path .
opus_stereo no
opus_sprop_stereo no
module_path /usr/lib/baresip/modules
module g711.so
module g722.so
module opus.so
module srtp.so
module aufile.so
module aubridge.so
module sndfile.so
module_tmp account.so
module_app menu.so
module_app ctrl_tcp.so
`, s.port, control))
		s.output, _ = run(t, s.folder, path, "-4", "-f", s.folder)
		wait.Until(t, "the start of baresip", func() bool {
			s.control, err = net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", control))
			return err == nil || strings.Contains(s.output.String(), "already in use")
		})
		return err == nil
	})
	go func() { _, _ = io.Copy(io.Discard, s.control) }()
	t.Cleanup(func() { _ = s.control.Close() })
	return s
}

// humFile returns a WAV file that outlasts a test, since baresip hangs up at its end.
func humFile(rate int) string {
	second := make([]byte, 0, 2*rate)
	for i := range rate {
		second = binary.LittleEndian.AppendUint16(second,
			uint16(int16(tone.Amplitude*math.MaxInt16*math.Sin(2*math.Pi*studio.CallerTone*float64(i)/float64(rate)))))
	}
	const seconds = 90
	size := uint32(seconds * len(second))
	format, _ := binary.Append(nil, binary.LittleEndian,
		[]uint32{16, 1<<16 | 1, uint32(rate), uint32(2 * rate), 16<<16 | 2})
	return "RIFF" + string(binary.LittleEndian.AppendUint32(nil, size+36)) + "WAVEfmt " + string(format) +
		"data" + string(binary.LittleEndian.AppendUint32(nil, size)) + strings.Repeat(string(second), seconds)
}

func (s *softphone) command(name, params string) {
	s.t.Helper()
	body, _ := json.Marshal(map[string]string{"command": name, "params": params})
	_, err := fmt.Fprintf(s.control, "%d:%s,", len(body), body)
	require.NoError(s.t, err)
}

func (s *softphone) await(text string) {
	s.t.Helper()
	wait.Until(s.t, "baresip's "+text, func() bool { return strings.Contains(s.output.String(), text) })
}

// decoded returns the last 300 ms that baresip has decoded, at 48 kHz in stereo.
func (s *softphone) decoded() (pcm []float32) {
	dumps, _ := filepath.Glob(filepath.Join(s.folder, "dump-*-dec.wav"))
	if len(dumps) == 0 {
		return nil
	}
	raw, _ := os.ReadFile(dumps[len(dumps)-1])
	size := s.rate * 3 / 10 * 2
	if len(raw) < 2*size {
		return nil
	}
	var mono []float32
	for raw = raw[(len(raw)-size)&^1:]; len(raw) >= 2; raw = raw[2:] {
		mono = append(mono, float32(int16(binary.LittleEndian.Uint16(raw)))/(1<<15))
	}
	for _, sample := range resample.Convert(mono, s.rate, codec.Rate) {
		pcm = append(pcm, sample, sample)
	}
	return pcm
}

// converse checks the tones in both directions.
func (s *softphone) converse(o *office, self client.Participant) {
	s.t.Helper()
	o.heard.Want(s.t, self, studio.CallerTone)
	wait.Until(s.t, "the host's tone alone in baresip", func() bool {
		time.Sleep(200 * time.Millisecond) // measuring is expensive
		pcm := s.decoded()
		return pcm != nil && tone.Heard(pcm, studio.HostTone) && tone.Absent(pcm, studio.CallerTone)
	})
}

// roundTripOf returns a participant's round-trip time as moderators see it, or 0.
func (o *office) roundTripOf(p client.Participant) float64 {
	o.t.Helper()
	var inside struct {
		People []struct {
			Participant client.Participant
			Connection  struct{ RoundTrip float64 }
		}
	}
	o.host.MustCall("inspect_room", map[string]string{"room": tea}, &inside)
	for _, person := range inside.People {
		if person.Participant.ID == p.ID {
			return person.Connection.RoundTrip
		}
	}
	return 0
}

func TestBaresipCallsIn(t *testing.T) {
	for _, tc := range []struct {
		codec, account string
		rate           int
		secure         bool
	}{
		{"PCMU", ">;audio_codecs=PCMU", 8000, false},
		{"PCMA", ";transport=tls>;audio_codecs=PCMA;mediaenc=srtp-mand", 8000, true},
		{"G722", ">;audio_codecs=G722/16000/1", 16000, false},
		{"opus", ">;audio_codecs=opus/48000/1", 48000, false},
	} {
		t.Run(tc.codec, func(t *testing.T) {
			t.Parallel()
			s := startSoftphone(t, tc.account, tc.rate)
			o := newOffice(t, func(sip *telephony.Config, _ *phone.Settings) {
				sip.TLSListen, sip.TLS = "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{testCertificate()}}
			}).open()
			if tc.secure {
				s.command("dial", "sip:hubbub@"+o.agent.TLSAddress()+";transport=tls")
			} else {
				s.command("dial", "sip:hubbub@"+o.agent.Address().String())
			}
			s.await("Call established")
			self := nextPhone(o.host, func() {
				for _, digit := range o.pin {
					s.command("sndcode", string(digit))
					time.Sleep(150 * time.Millisecond) // baresip sends a key over several packets
				}
			})
			s.converse(o, self)
			s.command("hold", "")
			wait.Until(t, "silence on hold", func() bool {
				before := o.heard.Count(self)
				time.Sleep(200 * time.Millisecond)
				return o.heard.Count(self) == before
			})
			s.command("resume", "")
			s.converse(o, self)
			wait.Until(t, "baresip's RTCP", func() bool {
				time.Sleep(200 * time.Millisecond)
				return o.roundTripOf(self) > 0
			})
			s.command("hangup", "")
			o.host.WantLeft(self.ID)
			wait.Until(t, "the log line", func() bool {
				return strings.Contains(o.log.String(), fmt.Sprintf("codec=%s srtp=%t", tc.codec, tc.secure))
			})
			require.Contains(t, o.log.String(), "loss_down_percent=")
		})
	}
}

func TestCallsBaresipOverTLS(t *testing.T) {
	t.Parallel()
	s := startSoftphone(t, ";transport=tls>;audio_codecs=G722/16000/1;mediaenc=srtp-mand", 16000)
	start := func(trusted *x509.CertPool) *office {
		return newOffice(t, func(sip *telephony.Config, settings *phone.Settings) {
			sip.Trunk, sip.RootCAs = telephony.URI{
				User:      "hubbub",
				Host:      "127.0.0.1",
				Port:      s.port + 1,
				Transport: "TLS",
			}, trusted
			settings.DialPrefixes = []string{"+1555"}
		}).open()
	}
	wary := start(x509.NewCertPool())
	require.Equal(t, "failed", wantCall(wary.host, wary.call("+15550101234"), "ended"))
	require.Contains(t, wary.log.String(), "unknown authority")

	trusted := x509.NewCertPool()
	trusted.AddCert(testCertificate().Leaf)
	o := start(trusted)
	call := o.call("+15550101234")
	s.await("Call established")
	s.converse(o, nextPhone(o.host, func() { s.command("sndcode", "1") }))
	require.NoError(t, o.host.CancelPhoneCall(wait.Context(t), call.ID))
	require.Equal(t, "canceled", wantCall(o.host, call, "ended"))
	s.await("session closed")
	require.Contains(t, o.log.String(), "srtp=true")
}
