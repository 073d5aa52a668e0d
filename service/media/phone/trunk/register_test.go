package trunk

import (
	"crypto/md5"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/wait"
)

// authenticating lets only requests with the right digest (RFC 2617, section 3.2.2.1) through to a script.
func authenticating(user, password string, script func(message)) func(message) {
	hash := func(parts ...string) string { return fmt.Sprintf("%x", md5.Sum([]byte(strings.Join(parts, ":")))) }
	return func(m message) {
		line, credentials := strings.Fields(string(m.Message)), m.Header("Proxy-Authorization")
		want := hash(hash(user, "trunk.test", password), "n0nce", hash(line[0], line[1]))
		if strings.Contains(credentials, `"`+want+`"`) && strings.Contains(credentials, `username="`+user+`"`) {
			script(m)
		} else {
			m.respond("407 Authenticate", `Proxy-Authenticate: Digest realm="trunk.test", nonce="n0nce"`)
		}
	}
}

func TestAuthenticationUser(t *testing.T) {
	t.Parallel()
	s := listen(t, udp, anyPort, authenticating("id7", "hunter2", accept(t)))
	cfg := direct(udp, s)
	cfg.Trunk.AuthUser = "id7"
	a := start(t, cfg)
	a.register()
	wait.Until(t, "the registration", a.Registered)
	a.mustDial()
	for _, m := range append(s.got("REGISTER"), s.got("INVITE")...) {
		assert.Contains(t, m.Header("From"), "sip:ada@")
		assert.Contains(t, m.Header("Contact"), "sip:ada@")
	}
}

func TestPasswordWithoutRegistration(t *testing.T) {
	t.Parallel()
	s := listen(t, udp, anyPort, authenticating("ada", "hunter2", accept(t)))
	cfg := direct(udp, s)
	cfg.Trunk.NoRegister = true
	a := start(t, cfg)
	assert.False(t, a.Trunk().Registers())
	a.mustDial().HangUp()
	s.await(1, "BYE", "Proxy-Authorization")
}

func TestPausesBetweenRegistrations(t *testing.T) {
	for name, tc := range map[string]struct {
		worked bool
		script func(message)
		pauses []int // in seconds
		hint   string
	}{
		"wrong password":   {false, authenticating("ada", "other", nil), []int{600, 600}, "password"},
		"no registrar":     {false, always("405 Method Not Allowed"), []int{600}, "--sip-no-register"},
		"403 after 200":    {true, always("403 Forbidden"), []int{10, 30, 90, 270, 600}, "worked"},
		"403, Retry-After": {true, always("403 Forbidden", "Retry-After: 5"), []int{5, 5, 8}, "worked"},
		"503, Retry-After": {false, always("503 Down", "Retry-After: 300"), []int{300, 300}, "unavailable"},
		"a year":           {false, always("503 Down", "Retry-After: 31536000"), []int{3600}, "unavailable"},
		"500":              {true, always("500 Error"), []int{2, 4, 8}, "unavailable"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			registrar := listen(t, tcp, anyPort, map[bool]func(message){true: accept(t), false: tc.script}[tc.worked])
			a := start(t, direct(tcp, registrar))
			if a.register(); tc.worked {
				wait.Until(t, "the registration", a.Registered)
				registrar.follow(tc.script)
				registrar.await(1, "REGISTER").hangUp()
				assert.Zero(t, a.pause())
			}
			for _, want := range tc.pauses {
				assert.Equal(t, time.Duration(want)*time.Second, a.pause())
			}
			assert.False(t, a.Registered())
			require.Len(t, a.log.Lines("failed to register"), 1)
			assert.Contains(t, a.log.Lines("failed to register")[0], tc.hint)
			registrar.follow(accept(t))
			wait.Until(t, "the registration", func() bool {
				select {
				case <-a.pauses:
				default:
				}
				return a.Registered()
			})
		})
	}
}

func TestRegistersAgainWhenTheConnectionCloses(t *testing.T) {
	t.Parallel()
	s := listen(t, telephony.TLS, anyPort, always("200 OK", "Expires: 3600"))
	a := start(t, direct(telephony.TLS, s))
	a.register()
	for i, want := range []time.Duration{0, 2 * time.Second, 4 * time.Second} {
		s.await(i+1, "REGISTER").hangUp()
		assert.Equal(t, want, a.pause())
	}
	s.await(4, "REGISTER")
	assert.Empty(t, a.log.Lines("failed to register"))
}

func TestRegistrarThatIgnoresOptions(t *testing.T) {
	t.Parallel()
	s := listen(t, udp, anyPort, func(m message) {
		if m.Header("Expires") == "120" {
			m.respond("423 Interval Too Brief", "Min-Expires: 3600")
		} else if m.Is("REGISTER") {
			m.respond("200 OK", "Expires: 3600")
		}
	})
	start(t, direct(udp, s), func(t *timing) { t.keepAlive, t.probe = time.Millisecond, time.Millisecond }).register()
	s.await(10, "OPTIONS")
	assert.Len(t, s.got("REGISTER", "Expires: 3600"), 2, "only the first silence is a reason to register")
}

func TestRegistrationMovesAndCallsFollow(t *testing.T) {
	t.Parallel()
	first, second := listen(t, udp, "127.0.0.2:0", accept(t)), listen(t, udp, "127.0.0.3:0", accept(t))
	cfg, _ := bySRV(t, udp, first.address, second.address)
	a := start(t, cfg, func(t *timing) { t.keepAlive = 20 * time.Millisecond })
	a.register()
	wait.Until(t, "the registration", a.Registered)
	first.follow(always("503 Draining"))
	second.await(1, "OPTIONS")
	a.advance(time.Hour)
	a.mustDial()
	assert.Empty(t, first.got("INVITE"))
	assert.Empty(t, a.log.Lines("failed to register"))
}

func TestRegistrationFollowsDNS(t *testing.T) {
	t.Parallel()
	first, second := listen(t, udp, "127.0.0.2:0", accept(t)), listen(t, udp, "127.0.0.3:0", accept(t))
	cfg, z := bySRV(t, udp, first.address)
	a := start(t, cfg)
	a.register()
	wait.Until(t, "the registration", a.Registered)
	z.set(t, "new.test. 60 A 127.0.0.3",
		fmt.Sprintf("_sip._udp.trunk.test. 60 SRV 0 0 %d new.test.", second.address.Port()))
	wait.Until(t, "the move", func() bool {
		a.advance(time.Minute)
		_, err := a.refreshServers(t.Context())
		return assert.NoError(t, err) && len(second.got("REGISTER")) > 0
	})
	assert.Regexp(t, `^REGISTER sip:trunk\.test `, string(second.await(1, "REGISTER").Message))
}
