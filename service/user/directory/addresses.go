package directory

import (
	"context"
	"net/netip"
	"slices"

	"hubbub/api/identity"
	"hubbub/cluster/rpc"
)

const (
	// kindAddresses is the RPC that returns the networks from which a user has connected to a node.
	kindAddresses = "user addresses"
	// maxAddresses limits the networks of one user, since they choose where they connect from.
	maxAddresses = 4
)

func (d *Directory) localAddresses(user string) (networks []string) {
	for _, c := range d.hub.Known(user) {
		if c.Network.IsValid() {
			networks = append(networks, c.Network.String())
		}
	}
	return append(networks, d.departed.networksOf(user)...)
}

// NoteAddress remembers the network of an account that has not connected, as if it had just left.
func (d *Directory) NoteAddress(user identity.User, network netip.Prefix) {
	d.departed.add(user, false, network)
}

// AddressesOf returns a few of the networks that a user is connected from on any node, or has left recently.
func (d *Directory) AddressesOf(ctx context.Context, user string) (networks []string) {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	remote := rpc.CallAll[[]string](ctx, d.hub.Nodes, kindAddresses, user)
	for _, network := range append(d.localAddresses(user), slices.Concat(remote...)...) {
		if len(networks) < maxAddresses && !slices.Contains(networks, network) {
			networks = append(networks, network)
		}
	}
	return networks
}
