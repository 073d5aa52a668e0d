package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"

	"github.com/hashicorp/memberlist"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
)

// metaVersion is the first byte of a node's metadata. Later versions of the format only append.
const metaVersion = 1

const (
	metaDraining   = 1   // a flag in the second byte
	metaStringsMax = 255 // bytes of each string
)

var errMeta = errors.New("invalid node metadata")

// encodeMeta encodes a node's metadata: version, flags, load, link address, boot id, version of the
// software, HTTP address, capability. Each string follows its length. memberlist allows 512 bytes.
func encodeMeta(n node.Member) ([]byte, error) {
	link, err := n.Link.MarshalBinary()
	if err != nil {
		return nil, fmt.Errorf("encode the link address of %s: %w", n.Name, err)
	}
	b := []byte{metaVersion, 0}
	if n.Draining {
		b[1] |= metaDraining
	}
	b = binary.AppendUvarint(b, uint64(max(0, n.Load)))
	for _, s := range []string{string(link), n.Boot, n.Version, n.HTTP} {
		if len(s) > metaStringsMax {
			return nil, fmt.Errorf("node metadata value too long: %q", s)
		}
		b = append(append(b, byte(len(s))), s...)
	}
	b = binary.AppendUvarint(b, uint64(n.Capability))
	if len(b) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("metadata of node %s is %d bytes, limit is %d", n.Name, len(b), memberlist.MetaMaxSize)
	}
	return b, nil
}

// decodeNode decodes a node of memberlist.
func decodeNode(n *memberlist.Node) (node.Member, error) {
	if err := validName(n.Name); err != nil {
		return node.Member{}, err
	}
	ip, ok := netip.AddrFromSlice(n.Addr)
	if !ok {
		return node.Member{}, fmt.Errorf("%w: address %q", errMeta, n.Addr)
	}
	node, err := decodeMeta(n.Meta)
	node.Name = n.Name
	node.Addr = netip.AddrPortFrom(ip.Unmap(), n.Port)
	return node, err
}

func decodeMeta(b []byte) (node.Member, error) {
	if len(b) < 2 || b[0] < metaVersion {
		return node.Member{}, errMeta
	}
	n := node.Member{Draining: b[1]&metaDraining != 0}
	load, size := binary.Uvarint(b[2:])
	if size <= 0 || load > 1<<31 {
		return node.Member{}, errMeta
	}
	n.Load = int(load)
	b = b[2+size:]
	var link string
	for _, s := range []*string{&link, &n.Boot, &n.Version, &n.HTTP} {
		if len(b) == 0 {
			return node.Member{}, errMeta
		}
		length := int(b[0])
		if b = b[1:]; len(b) < length {
			return node.Member{}, errMeta
		}
		*s, b = string(b[:length]), b[length:]
	}
	capability, _ := binary.Uvarint(b) // 0 if absent
	n.Capability = node.Capability(min(capability, math.MaxInt32))
	if err := n.Link.UnmarshalBinary([]byte(link)); err != nil || !n.Link.IsValid() {
		return node.Member{}, fmt.Errorf("%w: link address", errMeta)
	}
	if n.Boot == "" || len(n.Boot) > ownership.MaxBoot {
		return node.Member{}, fmt.Errorf("%w: boot id", errMeta)
	}
	return n, nil
}

func validName(name string) error {
	if name == "" || len(name) > ownership.MaxOwner {
		return fmt.Errorf("node name must be 1 to %d bytes, %q has %d", ownership.MaxOwner, name, len(name))
	}
	return nil
}
