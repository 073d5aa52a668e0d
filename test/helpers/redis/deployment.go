package redis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/wait"
)

// StartCluster runs a Redis Cluster of three masters without replicas, each with a third of the
// slots.
func StartCluster(t testing.TB) []*Server {
	t.Helper()
	const slots, masters = 16384, 3
	servers := make([]*Server, masters)
	clients := make([]*redis.Client, masters)
	for i := range servers {
		host := loopback.Host(t)
		servers[i] = startAt(t, host, "--cluster-enabled", "yes", "--cluster-config-file", "nodes.conf",
			"--cluster-announce-ip", host,
			"--cluster-port", strconv.Itoa(busPort), "--cluster-node-timeout", "5000")
		clients[i] = redis.NewClient(&redis.Options{Addr: servers[i].Address()})
	}
	defer func() {
		for _, c := range clients {
			_ = c.Close()
		}
	}()
	ctx := t.Context()
	for i, c := range clients {
		first, last := slots*i/masters, slots*(i+1)/masters-1
		do(t, c, "CLUSTER", "SET-CONFIG-EPOCH", i+1)
		do(t, c, "CLUSTER", "ADDSLOTSRANGE", first, last)
	}
	for i := 1; i < masters; i++ {
		do(t, clients[0], "CLUSTER", "MEET", servers[i].host, port, busPort)
	}
	wait.Success(t, "the Redis Cluster", func() error {
		for _, c := range clients {
			info, err := c.ClusterInfo(ctx).Result()
			if err != nil {
				return err
			}
			if !strings.Contains(info, "cluster_state:ok") || !strings.Contains(info, "cluster_size:3") {
				return errors.New(info)
			}
		}
		return nil
	})
	return servers
}

// ClusterURL returns the URL of a Redis Cluster.
func ClusterURL(servers []*Server) string {
	addresses := make([]string, len(servers))
	for i, s := range servers {
		addresses[i] = s.Address()
	}
	return "redis+cluster://" + strings.Join(addresses, ",")
}

// Sentinel monitors a master and its replica, and fails over when the master dies.
type Sentinel struct {
	Master, Replica *Server
	Sentinel        *Server
}

// masterName is what the Sentinel calls its master.
const masterName = "main"

// StartSentinel runs a master, its replica and one Sentinel, which has a quorum by itself.
func StartSentinel(t testing.TB) *Sentinel {
	t.Helper()
	s := &Sentinel{Master: Start(t)}
	host := loopback.Host(t)
	s.Replica = startAt(t, host, "--replica-announce-ip", host, "--replicaof", s.Master.host+" "+strconv.Itoa(port))
	config := filepath.Join(t.TempDir(), "sentinel.conf")
	// Long enough to avoid spurious failovers on a busy machine; see KillMaster.
	text := fmt.Sprintf("sentinel monitor %s %s %d 1\n"+
		"sentinel down-after-milliseconds %[1]s 60000\nsentinel failover-timeout %[1]s 5000\n", masterName,
		s.Master.host, port)
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Sentinel = run(t, loopback.Host(t), []string{config, "--sentinel", "--port", strconv.Itoa(port)})
	client := redis.NewSentinelClient(&redis.Options{Addr: s.Sentinel.Address()})
	defer func() { _ = client.Close() }()
	wait.Success(t, "the Sentinel to know the replica", func() error {
		replicas, err := client.Replicas(t.Context(), masterName).Result()
		if err != nil {
			return err
		}
		if len(replicas) != 1 || replicas[0]["master-link-status"] != "ok" {
			return fmt.Errorf("it knows %v", replicas)
		}
		return nil
	})
	return s
}

// URL returns the Sentinel's URL.
func (s *Sentinel) URL() string {
	return "redis+sentinel://" + s.Sentinel.Address() + "?master_name=" + masterName
}

// KillMaster triggers a failover.
func (s *Sentinel) KillMaster(t testing.TB) {
	t.Helper()
	client := redis.NewClient(&redis.Options{Addr: s.Sentinel.Address()})
	defer func() { _ = client.Close() }()
	do(t, client, "SENTINEL", "SET", masterName, "down-after-milliseconds", 1000)
	s.Master.Kill()
}

func do(t testing.TB, c *redis.Client, command ...any) {
	t.Helper()
	if err := c.Do(context.WithoutCancel(t.Context()), command...).Err(); err != nil {
		t.Fatalf("%v: %v", command, err)
	}
}
