package serverstatus

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"hubbub/api/caller"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage/disk"
	"hubbub/service/integration/webhook"
)

// kindStatus is the RPC that returns a node's nodeStatus.
const kindStatus = "status"

// statusResult is a ServerStatus of the protocol: the state of the server, for its owners.
type statusResult struct {
	// Ordered by name.
	Nodes   []nodeStatus  `json:"nodes"`
	Storage storageStatus `json:"storage"`
	// Empty while the database is unavailable.
	Webhooks []receiverStatus `json:"webhooks"`
	// Absent without scheduled backups.
	Backup *backupStatus `json:"backup,omitempty"`
	// A restore is pending: a restart before this time (Unix, in milliseconds) replaces the database with a backup.
	RestoreExpires int64 `json:"restoreExpires,omitempty"`
}

// nodeStatus is a NodeStatus of the protocol: one process of the server.
type nodeStatus struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	// `unknown`: the node did not respond, or runs an older release.
	State        string `json:"state" enum:"up,draining,unknown"`
	Participants int    `json:"participants"`
	// Accepted messages that wait in this node's memory for the database. A restart loses them.
	Buffered int `json:"buffered,omitempty"`
	// Those of `redis` and `s3` that the node is configured to use, and cannot reach.
	Unreachable []string `json:"unreachable,omitempty"`
	// Equal on nodes that use the same database and bucket. Absent while unknown.
	DataID string `json:"dataId,omitempty"`
	// How many milliseconds the node's clock is ahead of the median of all nodes. Absent within one second.
	ClockSkew int64 `json:"clockSkew,omitempty"`
	// Unix time in milliseconds.
	Started int64 `json:"started,omitempty"`
	// Absent if the node did not respond, or runs an older release.
	Media *mediaStatus `json:"media,omitempty"`
	// Up to one hour, oldest first.
	History []loadSample `json:"history"`
}

// mediaStatus is a MediaStatus of the protocol: how clients reach a node's SFU.
type mediaStatus struct {
	// Participants whose media has connected, by any transport.
	Connections int `json:"connections"`
	// Those among them that use a WebSocket, and so have no video.
	WebSockets int `json:"webSockets"`
	// Some client has used a WebSocket since startup.
	UsedWebSockets bool `json:"usedWebSockets"`
	// The protocols over which any client has reached the media ports from the internet since startup.
	Reached []string `json:"reached" enum:"udp,tcp"`
	// The UDP and TCP media ports.
	Ports []int `json:"ports"`
}

// storageStatus is a StorageStatus of the protocol: sizes in bytes, each absent where it does not apply.
type storageStatus struct {
	Database string `json:"database" enum:"sqlite,postgres,memory"`
	// The database responds and accepts writes.
	Available bool `json:"available"`
	// Writes fail for lack of space.
	DiskFull     bool  `json:"diskFull,omitempty"`
	DatabaseSize int64 `json:"databaseSize,omitempty"`
	// Uploads and recordings, and their quota.
	FilesSize  int64 `json:"filesSize,omitempty"`
	FilesLimit int64 `json:"filesLimit,omitempty"`
	// The disk of the data folder.
	DiskFree int64 `json:"diskFree,omitempty"`
	DiskSize int64 `json:"diskSize,omitempty"`
}

// receiverStatus is a WebhookStatus of the protocol: the deliveries to one webhook receiver.
type receiverStatus struct {
	Name  string        `json:"name"`
	State webhook.State `json:"state" enum:"ok,unconfirmed,failing,paused,gone"`
	// Undelivered events.
	Waiting int `json:"waiting"`
	// The last error of its oldest failing queue.
	Error string `json:"error,omitempty"`
}

// backupStatus is a BackupStatus of the protocol: the state of scheduled backups.
type backupStatus struct {
	// The newest verified backup, as Unix time in milliseconds. Absent if there is none.
	Last int64 `json:"last,omitempty"`
	// When the next one is due.
	Next int64 `json:"next,omitempty"`
	// Why the last attempt failed. Absent if it succeeded.
	Error string `json:"error,omitempty"`
	// Uploads that the newest backup lacks.
	Missing int `json:"missing,omitempty"`
	// Uploads that are missing or damaged on the server, and intact in the backup.
	Damaged int `json:"damaged,omitempty"`
}

// status returns the nodes with their load in the last hour, the storage, the webhook backlog and the last backup.
// Requires the owner role or an API key.
func (s *Service) status(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return s.authorized(ctx, c, func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		var result statusResult
		var querying sync.WaitGroup
		querying.Go(func() { result.Nodes = s.nodes(ctx) })
		result.Storage, result.Webhooks = s.storage(ctx), s.webhooks(ctx)
		querying.Wait()
		if s.cfg.Backup != nil {
			b := s.cfg.Backup()
			result.Backup = &backupStatus{
				Last: caller.Millis(b.Last), Next: caller.Millis(b.Next), Error: b.Failure, Missing: b.Missing,
				Damaged: b.Damaged,
			}
		}
		if s.cfg.PendingRestore != nil {
			result.RestoreExpires = caller.Millis(s.cfg.PendingRestore())
		}
		return result, nil
	})
}

func (s *Service) nodes(ctx context.Context) []nodeStatus {
	var local nodeStatus
	var probing sync.WaitGroup
	probing.Go(func() { local = s.local(ctx) })
	all := rpc.CallAll[nodeStatus](ctx, s.cfg.Nodes, kindStatus, struct{}{})
	probing.Wait()
	all = append(all, local)
	for _, other := range s.cfg.Nodes.Others() {
		if !slices.ContainsFunc(all, func(n nodeStatus) bool { return n.Name == other.Name }) {
			all = append(
				all,
				nodeStatus{
					Name:         other.Name,
					Version:      other.Version,
					State:        "unknown",
					Participants: other.Load,
					History:      []loadSample{},
				},
			)
		}
	}
	slices.SortFunc(all, func(a, b nodeStatus) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func (s *Service) serveStatus(ctx context.Context, _ node.Process, _ struct{}) (nodeStatus, error) {
	return s.local(ctx), nil
}

func (s *Service) local(ctx context.Context) nodeStatus {
	n := nodeStatus{
		Name: s.cfg.Nodes.Self().Name, Version: s.cfg.Version, State: "up", Participants: s.cfg.Rooms.Participants(),
		Started: s.started.UnixMilli(), History: s.history.all(), Buffered: s.cfg.Buffered(), DataID: s.dataID(),
		ClockSkew: s.cfg.ClockSkew().Milliseconds(),
	}
	media := s.cfg.Media.Connectivity()
	n.Media = &mediaStatus{UsedWebSockets: media.UsedWebSockets, Reached: media.Reached, Ports: media.Ports}
	n.Media.Connections, n.Media.WebSockets = s.cfg.Rooms.Connected()
	if s.cfg.Unreachable != nil {
		ctx, cancel := context.WithTimeout(ctx, queryTimeout/2) // the requesting node must still get the response
		defer cancel()
		n.Unreachable = s.cfg.Unreachable(ctx)
	}
	if s.cfg.Draining() {
		n.State = "draining"
	}
	return n
}

func (s *Service) storage(ctx context.Context) storageStatus {
	status := storageStatus{Database: "sqlite"}
	if s.cfg.DB.Postgres() {
		status.Database = "postgres"
	} else if !s.cfg.DB.Persistent() {
		status.Database = "memory"
	}
	size, err := s.cfg.DB.Size(ctx)
	health := s.cfg.DB.Health(ctx)
	status.DatabaseSize, status.Available, status.DiskFull = size, err == nil && health.Up, health.Full
	if s.cfg.FileUsage != nil && err == nil {
		if used, limit, err := s.cfg.FileUsage(ctx); err == nil {
			status.FilesSize, status.FilesLimit = used, limit
		}
	}
	if free, size, err := disk.Space(s.cfg.DataFolder); err == nil {
		status.DiskFree, status.DiskSize = int64(free), int64(size)
	}
	return status
}

func (s *Service) webhooks(ctx context.Context) []receiverStatus {
	all := []receiverStatus{}
	if s.cfg.Webhooks == nil {
		return all
	}
	view, _ := s.cfg.Webhooks(ctx) // storageStatus reports an outage
	for _, r := range view.Receivers {
		status := receiverStatus{Name: r.Name, State: r.State, Waiting: r.Waiting}
		if i := slices.IndexFunc(
			view.Queues, func(q webhook.QueueView) bool { return q.Receiver == r.Name && q.Error != "" },
		); i >= 0 {
			status.Error = view.Queues[i].Error
		}
		all = append(all, status)
	}
	return all
}
