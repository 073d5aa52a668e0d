//go:build linux

package main

import (
	"context"
	"slices"

	"hubbub/test/helpers/process"
)

// startNodes starts a cluster. The measured node gets its own core, and the others share the load generator's. Speakers
// join the first node, which therefore owns the room.
func (b *bench) startNodes(ctx context.Context, name string, s *scenario, command []string) (*target, error) {
	started := 0
	cluster, err := process.StartCluster(ctx, s.nodes, startTimeout, func(flags []string) (*process.Process, error) {
		on := b.cores.load
		if started == s.measured {
			on = b.cores.target
		}
		started++
		return b.run(on, process.Config{Command: slices.Concat(command, flags)})
	})
	if err != nil {
		return nil, err
	}
	n := cluster[s.measured]
	return &target{
		Process: n.Process, name: name, url: n.URL, admin: n.Admin, node: n.Name,
		cluster: cluster, otherNodes: slices.Delete(slices.Clone(cluster), s.measured, s.measured+1),
	}, nil
}

// urls are the addresses that participants join.
func (t *target) urls() []string {
	if t.cluster == nil {
		return []string{t.url}
	}
	return t.cluster.URLs()
}

// Stop stops the target and the rest of its cluster.
func (t *target) Stop() error {
	if t.cluster == nil {
		return t.Process.Stop()
	}
	return t.cluster.Stop()
}
