package redisstore

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
)

// group is the Redis key prefix for the sessions of one user or one node, stored as a hash and a sorted set (see
// presence_put.lua). The hash tag in braces puts both keys in one Redis Cluster slot.
type group string

// nodesGroup has one entry for each node with sessions.
const nodesGroup group = "hubbub:{nodes}"

func userGroup(user string) group    { return group("hubbub:{user:" + user + "}") }
func nodeGroup(p node.Process) group { return group("hubbub:{node:" + nodeEntry(p) + "}") }

// nodeEntry identifies a process in nodesGroup.
func nodeEntry(p node.Process) string { return p.Name + "/" + p.Boot }

func (g group) keys() []string {
	return []string{string(g) + ":sessions", string(g) + ":deadlines"}
}

// storedSession is the Redis form of a Session and must stay compatible across releases. A node's entry has only Node
// and Boot.
type storedSession struct {
	Session string `json:"session,omitempty"`
	User    string `json:"user,omitempty"`
	Name    string `json:"name,omitempty"`
	Room    string `json:"room,omitempty"`
	Node    string `json:"node"`
	Boot    string `json:"boot"`
}

func encodeSession(s online.Session) string {
	encoded, err := json.Marshal(storedSession{s.ID, s.User, s.Name, s.Room, s.Process.Name, s.Process.Boot})
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(encoded)
}

func decodeSession(encoded string) (online.Session, error) {
	var s storedSession
	if err := json.Unmarshal([]byte(encoded), &s); err != nil {
		return online.Session{}, fmt.Errorf("decoding a session: %w", err)
	}
	return online.Session{
		ID: s.Session, User: s.User, Name: s.Name, Room: s.Room,
		Process: node.Process{Name: s.Node, Boot: s.Boot},
	}, nil
}

// putCommands returns the commands that add local sessions to their groups and this node to nodesGroup.
func (p *Presence) putCommands(sessions ...online.Session) []*redisconn.Command {
	if len(sessions) == 0 {
		return nil
	}
	lifetime := p.cfg.Lifetime.Milliseconds()
	entry := &redisconn.Command{Script: presencePut, Keys: nodesGroup.keys(), Args: []any{
		lifetime, nodeEntry(p.cfg.Self), encodeSession(online.Session{Process: p.cfg.Self}),
	}}
	return append(
		inGroups(sessions, redisconn.Command{Script: presencePut, Args: []any{lifetime}}, func(s online.Session) []any {
			return []any{s.ID, encodeSession(s)}
		}),
		entry,
	)
}

// removeCommands returns the commands that remove sessions from their groups.
func removeCommands(sessions ...online.Session) []*redisconn.Command {
	return inGroups(sessions, redisconn.Command{Script: presenceRemove},
		func(s online.Session) []any { return []any{s.ID} })
}

// inGroups builds one command per affected group, with the arguments of all its sessions.
func inGroups(
	sessions []online.Session, command redisconn.Command, args func(online.Session) []any,
) []*redisconn.Command {
	groups := make(map[group]*redisconn.Command)
	for _, s := range sessions {
		for _, g := range []group{userGroup(s.User), nodeGroup(s.Process)} {
			if groups[g] == nil {
				groups[g] = &redisconn.Command{Script: command.Script, Keys: g.keys(), Args: slices.Clone(command.Args)}
			}
			groups[g].Args = append(groups[g].Args, args(s)...)
		}
	}
	return slices.Collect(maps.Values(groups))
}
