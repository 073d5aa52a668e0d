package broadcast

import (
	"bytes"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/studio"
)

// serveDistant is like serveTCP for one client, whose media has the given round-trip time.
func (s broadcastStudio) serveDistant(rtt time.Duration) string {
	mux := http.NewServeMux()
	s.Node.Route(mux)
	proxy, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(studio.Loopback, 0)))
	require.NoError(s.t, err)
	var server atomic.Pointer[netip.AddrPort]
	var running sync.WaitGroup
	running.Go(func() { delayDatagrams(proxy, server.Load, rtt/2) })

	candidate := regexp.MustCompile(`(?m)(^a=candidate:\S+ 1 udp \d+ \S+ )(\d+)`)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		recorded := httptest.NewRecorder()
		mux.ServeHTTP(recorded, r)
		body := recorded.Body.String()
		if found := candidate.FindStringSubmatch(body); found != nil {
			server.Store(new(netip.MustParseAddrPort(studio.Loopback.String() + ":" + found[2])))
			body = candidate.ReplaceAllString(body, "${1}"+strconv.Itoa(proxy.LocalAddr().(*net.UDPAddr).Port))
		}
		maps.Copy(w.Header(), recorded.Header())
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		w.WriteHeader(recorded.Code)
		_, _ = w.Write([]byte(body))
	}))
	s.t.Cleanup(func() {
		web.Close()
		_ = proxy.Close()
		running.Wait()
	})
	return web.URL
}

// delayDatagrams passes datagrams between a server and its client, in order, until conn is closed.
func delayDatagrams(conn *net.UDPConn, server func() *netip.AddrPort, delay time.Duration) {
	type datagram struct {
		data []byte
		to   netip.AddrPort
		due  time.Time
	}
	queue := make(chan datagram, 1024)
	go func() {
		defer close(queue)
		var client netip.AddrPort
		for buffer := make([]byte, 2048); ; {
			n, from, err := conn.ReadFromUDPAddrPort(buffer)
			if err != nil {
				return
			}
			to := client
			if from != *server() {
				client, to = from, *server()
			}
			queue <- datagram{bytes.Clone(buffer[:n]), to, time.Now().Add(delay)}
		}
	}()
	for d := range queue {
		<-time.After(time.Until(d.due))
		_, _ = conn.WriteToUDPAddrPort(d.data, d.to) // fails once the test is over
	}
}
