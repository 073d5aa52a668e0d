//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"golang.org/x/sys/unix"

	"hubbub/cmd/bench/floor"
	"hubbub/cmd/internal/loadtest"
	"hubbub/test/helpers/process"
)

const startTimeout = 15 * time.Second

// baselineName names the target that runs another build of the server, with the lean transport.
const baselineName = "baseline"

// bench holds the configuration shared by all measurements.
type bench struct {
	cores    cores
	server   string // path of the server's binary
	baseline string // path of the binary to compare with, or ""
	self     string // path of this binary, which also runs the floor
	heaps    string // directory for heap profiles, or ""
	duration time.Duration
}

func newBench(server, baseline string, duration time.Duration) (*bench, error) {
	c, err := splitCores()
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the floor: %w", err)
	}
	return &bench{cores: c, server: server, baseline: baseline, self: self, duration: duration}, nil
}

// target is the process under test: the floor, or the server with one of its transports. The
// command line and the results call it a subject.
type target struct {
	*process.Process
	name       string
	url        string          // the server's URL, or udp:// and the floor's address
	admin      string          // http:// and the server's admin address
	peers      []floor.Peer    // of the floor
	node       string          // node name, or "" if standalone
	cluster    process.Cluster // all nodes
	otherNodes process.Cluster // all nodes except the target
}

// start starts a scenario's target on its core and waits until it is ready. The participants of g
// are those that will join the floor.
func (b *bench) start(
	ctx context.Context, name string, s *scenario, g *loadtest.Generator, plan loadtest.Plan,
) (t *target, err error) {
	server, transport := b.server, name
	if name == baselineName {
		server, transport = b.baseline, "lean"
	}
	command := append(
		[]string{server, "serve", "--data=memory", "--transport=" + transport, "--lanes=1", "--limits=off"},
		s.flags...)
	if s.nodes > 0 {
		return b.startNodes(ctx, name, s, command)
	}
	t = &target{name: name}
	command = append(command, "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0",
		"--media-ip=127.0.0.1")
	var input []byte
	if name == floorName {
		if t.peers, err = floorPeers(g, plan); err != nil {
			return nil, err
		}
		if input, err = json.Marshal(t.peers); err != nil {
			return nil, fmt.Errorf("start the floor: %w", err)
		}
		command = []string{b.self, "floor"}
	}
	if t.Process, err = b.run(b.cores.target, process.Config{Command: command, Input: input}); err != nil {
		return nil, err
	}
	if t.url, err = t.Ready(startTimeout); err == nil && name != floorName {
		var addrs process.Addresses
		addrs, err = t.Serving(startTimeout)
		t.admin = addrs.Admin
	}
	if err != nil {
		return nil, errors.Join(err, t.Stop())
	}
	return t, nil
}

// run starts a process pinned to the given cores.
func (b *bench) run(on unix.CPUSet, c process.Config) (p *process.Process, err error) {
	err = runPinned(on, b.cores.load, func() (err error) {
		p, err = process.Start(c)
		return err
	})
	return p, err
}

// join connects all participants to the target. The floor has no joins to measure.
func (t *target) join(ctx context.Context, g *loadtest.Generator, pace loadtest.Pace) ([]loadtest.Join, error) {
	if t.name == floorName {
		return nil, t.joinFloor(g)
	}
	joins := g.Join(ctx, loadtest.Server{URLs: t.urls()}, pace)
	for _, j := range joins {
		if j.Err != nil {
			return nil, j.Err
		}
	}
	return joins, nil
}

// get reads a path of the server's admin address.
func (t *target) get(ctx context.Context, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, t.admin+path, http.NoBody)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close() //nolint:errcheck // read to the end
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return io.ReadAll(response.Body)
}

// saveHeap writes the server's heap profile to a file in dir. It does nothing for the floor, or without a directory.
func (t *target) saveHeap(ctx context.Context, dir, scenario string) error {
	if dir == "" || t.name == floorName {
		return nil
	}
	profile, err := t.get(ctx, "/debug/pprof/heap?gc=1")
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, scenario+"-"+t.name+".heap"), profile, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the heap profile: %w", err)
	}
	return nil
}

// metrics reads the server's metrics.
func (t *target) metrics(ctx context.Context) (map[string]*dto.MetricFamily, error) {
	text, err := t.get(ctx, "/metrics")
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	return families, nil
}
