package serverstatus

import (
	"context"
	"slices"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

const (
	// kindCheck is the RPC that returns a node's checkRun.
	kindCheck = "data_check"
	// maxItems limits the items of a finding in a response.
	maxItems = 20
	// checkTimeout ends a run that a storage service keeps waiting.
	checkTimeout = 6 * time.Hour
)

// States of a [Check], and severities of a [Finding].
const (
	OK      = "ok"
	Skipped = "skipped"
	Warning = "warning"
	Error   = "error"
)

// Check is a CheckResult of the protocol: the result of one of the checks of `hubbub doctor`.
type Check struct {
	Name string `json:"name" enum:"configuration,database,search,uploads,backups,disk,restore,speech"`
	// The highest severity among the findings that were not repaired. `skipped`: it does not apply, or needs the
	// database.
	State string `json:"state" enum:"ok,skipped,warning,error"`
	// What was checked, in English.
	Summary  string    `json:"summary,omitempty"`
	Findings []Finding `json:"findings"`
}

// Finding is a CheckFinding of the protocol: a problem, and what to do about it.
type Finding struct {
	// A stable identifier, such as `uploads_damaged`. More may be added.
	Code     string `json:"code"`
	Severity string `json:"severity" enum:"warning,error"`
	// In English, like `advice`.
	Message string `json:"message"`
	Advice  string `json:"advice"`
	// How many things are affected.
	Count int `json:"count,omitempty"`
	// Errors, paths or keys of files; over the protocol, the first 20.
	Items []string `json:"items,omitempty"`
	// Set by `hubbub doctor --repair`.
	Repaired bool `json:"repaired,omitempty"`
}

// checkRun is a DataCheck of the protocol: the latest run of the checks on any node.
type checkRun struct {
	// The node that runs or ran them. Absent, like the times, if none has since it started.
	Node string `json:"node,omitempty"`
	// Unix time in milliseconds.
	Started int64 `json:"started,omitempty"`
	Running bool  `json:"running"`
	// Those that are complete.
	Checks []Check `json:"checks"`
}

type checkParams struct {
	// Start a run, unless one is in progress.
	Start bool `json:"start,omitempty"`
}

// checker holds this node's latest run.
type checker struct {
	ctx context.Context // ends a run

	mu  sync.Mutex
	run checkRun
}

func (c *checker) update(change func(*checkRun)) checkRun {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.run)
	run := c.run
	run.Checks = append([]Check{}, run.Checks...)
	return run
}

func (c *checker) latest() checkRun { return c.update(func(*checkRun) {}) }

// checkData returns the results of the checks of `hubbub doctor`, and can start them. They take up to minutes and change
// nothing; call again until `running` is false. Requires the owner role or an API key.
func (s *Service) checkData(ctx context.Context, c caller.Caller, p checkParams) (caller.Continuation, error) {
	return s.authorized(ctx, c, func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		latest := s.checker.latest()
		for _, other := range rpc.CallAll[checkRun](ctx, s.cfg.Nodes, kindCheck, struct{}{}) {
			if other.Running && !latest.Running || other.Running == latest.Running && other.Started > latest.Started {
				latest = other
			}
		}
		if p.Start && !latest.Running {
			latest = s.startCheck()
		}
		return latest, nil
	})
}

func (s *Service) serveCheck(context.Context, node.Process, struct{}) (checkRun, error) {
	return s.checker.latest(), nil
}

func (s *Service) startCheck() checkRun {
	return s.checker.update(func(run *checkRun) {
		if run.Running {
			return
		}
		*run = checkRun{Node: s.cfg.Nodes.Self().Name, Started: time.Now().UnixMilli(), Running: s.cfg.Check != nil}
		if run.Running {
			s.cfg.Tasks.Go(s.runCheck)
		}
	})
}

func (s *Service) runCheck() {
	defer s.checker.update(func(run *checkRun) { run.Running = false })
	ctx, cancel := context.WithTimeout(s.checker.ctx, checkTimeout)
	defer cancel()
	s.cfg.Check(ctx, func(c Check) {
		for i, f := range c.Findings {
			c.Findings[i].Items = slices.Clone(f.Items[:min(len(f.Items), maxItems)])
		}
		s.checker.update(func(run *checkRun) { run.Checks = append(run.Checks, c) })
	})
}
