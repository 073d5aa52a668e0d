package cluster

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

// TestSpeed compares the time of a chat message and of a join with an earlier release. The two alternate, each round on
// new processes.
func TestSpeed(t *testing.T) {
	if *release == "" {
		t.Skip("no earlier release: make bench-cluster builds one")
	}
	times := make(map[string][2][]time.Duration) // of the release and of this build
	for round := range 9 {
		for _, nodes := range []int{1, 3} {
			for i, binary := range []string{*release, serverBinary} {
				t.Run(fmt.Sprint("round ", round), func(t *testing.T) {
					c := startCluster(t, clusterConfig{nodes: nodes, redis: nodes > 1, binary: binary})
					for what, took := range c.speeds(t) {
						what = fmt.Sprintf("%d node(s), %s", nodes, what)
						both := times[what]
						both[i] = append(both[i], took)
						times[what] = both
					}
				})
			}
		}
	}
	for _, what := range slices.Sorted(maps.Keys(times)) {
		before, now := median(times[what][0]), median(times[what][1])
		t.Logf("%s: %s in the release, %s now: %.2f", what, before, now, now.Seconds()/before.Seconds())
	}
}

func median(all []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(all))[len(all)/2].Round(time.Microsecond)
}

func (c *cluster) speeds(t *testing.T) map[string]time.Duration {
	t.Helper()
	people := make([]*testclient.Person, 6)
	for i := range people {
		people[i] = c.members[i%len(c.members)].member(t, testclient.Unique("user"))
	}
	open := testclient.Unique("open")
	c.members[0].member(t, testclient.Unique("host")).MustJoin(client.JoinParams{Room: open})
	speeds := map[string]time.Duration{
		"join and leave an open room": timeJoins(people, func() string { return open }),
		"join and leave a new room":   timeJoins(people, func() string { return testclient.Unique("new") }),
		"chat on one node":            timeChat(people[0], people[3]),
	}
	if len(c.members) > 1 {
		speeds["chat on all nodes"] = timeChat(people[:3]...)
	}
	return speeds
}

// timeJoins returns the inverse of the rate at which people, all at once, join rooms and leave them.
func timeJoins(people []*testclient.Person, room func() string) time.Duration {
	const each = 200
	began := time.Now()
	var all sync.WaitGroup
	for _, p := range people {
		all.Go(func() {
			for range each {
				p.MustJoin(client.JoinParams{Room: room()})
				p.MustLeaveRoom()
			}
		})
	}
	all.Wait()
	return time.Since(began) / time.Duration(each*len(people))
}

// timeChat returns the median time until a message is acknowledged.
func timeChat(people ...*testclient.Person) time.Duration {
	room := testclient.Unique("chat")
	for _, p := range people {
		p.MustJoin(client.JoinParams{Room: room})
	}
	times := make([]time.Duration, 900)
	for i := range times {
		began := time.Now()
		people[i%len(people)].MustChat("hello")
		times[i] = time.Since(began)
	}
	for _, p := range people {
		p.MustLeaveRoom()
	}
	return median(times)
}
