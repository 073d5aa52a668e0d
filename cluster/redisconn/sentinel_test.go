package redisconn

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// machines is a network of hosts that each act as a Redis server and a Sentinel.
type machines struct {
	serving sync.WaitGroup

	mu     sync.Mutex
	master string
	silent map[string]bool // by host; these accept requests and never respond
}

func (m *machines) set(master string, silent map[string]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.master, m.silent = master, silent
}

func (m *machines) dial(_ context.Context, _, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	near, far := net.Pipe()
	responses := make(chan string, 100) // a pipe has no buffer for a pipeline
	m.serving.Go(func() {
		for response := range responses {
			_, _ = io.WriteString(far, response) // fails once the client has closed
		}
	})
	m.serving.Go(func() {
		defer close(responses)
		for requests := bufio.NewReader(far); ; {
			command, err := readCommand(requests)
			if err != nil {
				return
			}
			if response, responds := m.respond(host, command); responds {
				responses <- response
			}
		}
	})
	return near, err
}

// readCommand reads a RESP array of words, and joins them with spaces.
func readCommand(r io.Reader) (string, error) {
	var count, size int
	if _, err := fmt.Fscanf(r, "*%d\n", &count); err != nil {
		return "", err
	}
	words := make([]string, count)
	for i := range words {
		if _, err := fmt.Fscanf(r, "$%d\n%s\n", &size, &words[i]); err != nil {
			return "", err
		}
	}
	return strings.Join(words, " "), nil
}

func (m *machines) respond(host, command string) (response string, responds bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case strings.HasPrefix(command, "sentinel get-master-addr-by-name"):
		response = fmt.Sprintf("*2\r\n$%d\r\n%s\r\n$4\r\n6379\r\n", len(m.master), m.master)
	case strings.HasPrefix(command, "sentinel sentinels"):
		response = "*0\r\n"
	case strings.HasPrefix(command, "subscribe"):
		return "", false
	case command == "ping":
		response = "+" + host + "\r\n"
	default:
		response = "-ERR unknown command\r\n"
	}
	return response, !m.silent[host]
}

func TestFailoverWhenTheMasterAndItsSentinelGoSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		target, err := parseURL("redis+sentinel://a:26379,b:26379?master_name=main")
		require.NoError(t, err)
		network := new(machines)
		target.failover.Dialer = network.dial
		client := target.open(defaultTimeout)
		defer func() {
			require.NoError(t, client.Close())
			<-time.After(time.Minute) // virtual time, in which dials end
			network.serving.Wait()
		}()
		// reaches reports whether a host responds as the master to one of a few probes. Their dials must not overlap:
		// virtual time stands still while one waits for the mutex of go-redis.
		reaches := func(host string) bool {
			for range 4 {
				<-time.After(sentinelDialReads * defaultTimeout)
				ctx, cancel := context.WithTimeout(t.Context(), defaultTimeout)
				responder := client.Ping(ctx).Val()
				cancel()
				if responder == host {
					return true
				}
			}
			return false
		}
		network.set("a", map[string]bool{"b": true}) // so that it picks a's Sentinel
		require.True(t, reaches("a"))

		network.set("b", map[string]bool{"a": true})
		require.True(t, reaches("b"))
	})
}
