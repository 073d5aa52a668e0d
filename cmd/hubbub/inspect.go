package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/server"
)

const (
	inspectTimeout = 10 * time.Second
	maxClusterView = 64 << 20 // bytes of JSON, enough for hundreds of thousands of rooms
)

// adminClient holds the flags shared by the commands that query one node's admin endpoint.
type adminClient struct {
	Admin string `env:"HUBBUB_ADMIN" placeholder:"URL" unset:"the local server's" help:"A node's admin address (its --admin-listen). ($HUBBUB_ADMIN)"`
	JSON  bool   `name:"json" help:"Print JSON."`
	folderFlags
}

// address returns --admin, or else the admin address of the local server.
func (i *adminClient) address() (string, error) {
	if i.Admin != "" {
		return i.Admin, nil
	}
	srv, err := i.locate()
	if err != nil {
		return "", err
	}
	// The endpoint needs no privileges, so a user who cannot read the service's configuration gets the default.
	if err := srv.Require("admin-listen"); err != nil && (srv.Named || !errors.Is(err, fs.ErrPermission)) {
		return "", fmt.Errorf("%w (or set --admin)", err)
	}
	return cmp.Or(srv.AdminAddress, srv.Settings.AdminListen), nil
}

// fetch returns the node's view of the cluster.
func (i *adminClient) fetch() (*server.ClusterView, error) {
	var view server.ClusterView
	if err := i.request(http.MethodGet, "/debug/cluster", &view); err != nil {
		return nil, err
	}
	if view.Node == "" {
		return nil, errors.New("invalid admin response: node name is missing")
	}
	return &view, nil
}

// request calls the admin endpoint and decodes the JSON response.
func (i *adminClient) request(method, path string, response any) error {
	base, err := i.address()
	if err != nil {
		return err
	}
	if !strings.Contains(base, "://") {
		base = "http://" + base
	}
	if u, err := url.Parse(base); err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return &settings.Error{
			Setting: "admin",
			Problem: fmt.Sprintf("invalid address %q: expected http://HOST:PORT", i.Admin),
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), inspectTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(base, "/")+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("admin request: %w", err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("admin request: %w", err)
	}
	defer resp.Body.Close() //nolint:errcheck // read-only
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("admin request: %s %s: %s (is this the --admin-listen address?)", method, req.URL,
			resp.Status)
	}
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxClusterView)).Decode(response); err != nil {
		return fmt.Errorf("invalid admin response: %w", err)
	}
	return nil
}

// print writes v as JSON if --json is set, and t otherwise.
func (i *adminClient) print(stdout io.Writer, v any, t *table) error {
	if i.JSON {
		encoder := json.NewEncoder(stdout)
		encoder.SetIndent("", "  ")
		return encoder.Encode(v)
	}
	return t.writeTo(stdout)
}

// nodesCommand lists the cluster's nodes and the queried node's links to them.
type nodesCommand struct {
	adminClient
}

// Run prints a line for each node.
func (c *nodesCommand) Run(stdout results) error {
	view, err := c.fetch()
	if err != nil {
		return err
	}
	owned, participants := make(map[string]int), make(map[string]int)
	for _, room := range view.Rooms {
		owned[room.Owner]++
		participants[room.Owner] += room.Participants
	}
	links := make(map[string]server.LinkView)
	for _, l := range view.Links {
		links[l.Node] = l
	}
	slices.SortFunc(view.Members, func(a, b server.Member) int { return strings.Compare(a.Name, b.Name) })
	var t table
	t.row("NODE", "STATE", "ADDRESS", "ROOMS OWNED", "PARTICIPANTS", "LINK RTT", "LOSS", "STREAMS", "LINK AGE")
	for _, m := range view.Members {
		rtt, loss, streams, age := "-", "-", "-", "-"
		if l, ok := links[m.Name]; ok {
			rtt, loss, streams = fmt.Sprintf("%.1f ms", l.RTT), fmt.Sprintf("%.1f %%", 100*l.Loss),
				strconv.Itoa(l.Streams)
			age = time.Since(l.Since).Round(time.Second).String()
		}
		name := m.Name
		if name == view.Node {
			name += " (queried)"
		}
		t.row(name, m.State, m.Addr, owned[m.Name], participants[m.Name], rtt, loss, streams, age)
	}
	return c.print(stdout, struct {
		Node    string            `json:"node"`
		Members []server.Member   `json:"members"`
		Links   []server.LinkView `json:"links"`
	}{view.Node, view.Members, view.Links}, &t)
}

// roomsCommand lists the cluster's rooms and their owner nodes.
type roomsCommand struct {
	adminClient
}

// Run prints a line for each room.
func (c *roomsCommand) Run(stdout results) error {
	view, err := c.fetch()
	if err != nil {
		return err
	}
	var t table
	t.row("ROOM", "OWNER", "EPOCH", "PARTICIPANTS")
	for _, name := range slices.Sorted(maps.Keys(view.Rooms)) {
		room := view.Rooms[name]
		t.row(name, room.Owner, room.Epoch, room.Participants)
	}
	return c.print(stdout, view.Rooms, &t)
}

// whereCommand shows which node owns a room.
type whereCommand struct {
	adminClient
	Room string `arg:"" help:"The room's name."`
}

// Run prints the room's owner node. It fails if the queried node does not know the room.
func (c *whereCommand) Run(stdout results) error {
	view, err := c.fetch()
	if err != nil {
		return err
	}
	room, ok := view.Rooms[c.Room]
	if !ok {
		return fmt.Errorf("node %s has no room %q", view.Node, c.Room)
	}
	address := "-"
	if i := slices.IndexFunc(view.Members, func(m server.Member) bool { return m.Name == room.Owner }); i >= 0 {
		address = view.Members[i].Addr
	}
	var t table
	t.row("ROOM", "OWNER", "ADDRESS", "EPOCH", "PARTICIPANTS")
	t.row(c.Room, room.Owner, address, room.Epoch, room.Participants)
	return c.print(stdout, struct {
		Room string `json:"room"`
		Addr string `json:"addr"`
		server.RoomView
	}{c.Room, address, room}, &t)
}

// table formats aligned columns. The zero value is an empty table.
type table struct {
	lines []string
}

// row appends a row. The first row is the header.
func (t *table) row(cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = fmt.Sprint(cell)
	}
	t.lines = append(t.lines, strings.Join(texts, "\t"))
}

func (t *table) writeTo(w io.Writer) error {
	aligned := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, line := range t.lines {
		fmt.Fprintln(aligned, line) // Flush reports any error
	}
	return aligned.Flush()
}
