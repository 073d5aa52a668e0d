package e2ee

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// DeclarationAttribute is the participant attribute in which a member states its name and capabilities, authenticated
// with the room key.
const DeclarationAttribute = "e2ee"

// Capabilities are the bits of a declaration's first byte.
type Capabilities byte

// CanChangeKey means that the member follows a change of the room key.
const CanChangeKey Capabilities = 1

// The first byte of the input of keyring.nameMAC.
const (
	labelDeclaration = 0
	labelMark        = 1
	labelName        = 2
)

const (
	nameHashSize        = 16
	declarationBodySize = 1 + 4 + nameHashSize
	declarationMACSize  = 16
	maxChosenNames      = 8
)

type nameHash [nameHashSize]byte

func hashName(name string) nameHash { return nameHash(digest(normalizeName(name))) }

func digest(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

type declaration struct {
	capabilities Capabilities
	sequence     uint32 // of two declarations of one key pair, the higher counts
	name         nameHash
}

func (k *keyring) nameMAC(size int, label byte, parts ...[]byte) []byte {
	h := hmac.New(sha256.New, k.names)
	h.Write(append([]byte{label}, slices.Concat(parts...)...))
	return h.Sum(nil)[:size]
}

func (k *keyring) sealDeclaration(user string, d declaration) string {
	body := append(binary.BigEndian.AppendUint32([]byte{byte(d.capabilities)}, d.sequence), d.name[:]...)
	return encode(append(body, k.nameMAC(declarationMACSize, labelDeclaration, k.id[:], digest(user), body)...))
}

// openDeclaration returns false unless it was made for this member with the room key. Later versions may extend the
// body.
func (k *keyring) openDeclaration(id memberID, user, sealed string) (declaration, bool) {
	b := decode(sealed)
	if len(b) < declarationBodySize+declarationMACSize {
		return declaration{}, false
	}
	body, mac := b[:len(b)-declarationMACSize], b[len(b)-declarationMACSize:]
	d := declaration{Capabilities(body[0]), binary.BigEndian.Uint32(body[1:]), nameHash(body[5:])}
	return d, hmac.Equal(mac, k.nameMAC(declarationMACSize, labelDeclaration, id[:], digest(user), body))
}

// ownName is the name that we vouch for. The server cannot change it to one that we did not choose.
type ownName struct {
	current   string
	announced string // by the last roster
	chosen    []string
}

func (n *ownName) choose(name string) string {
	name = normalizeName(name)
	n.chosen = append(slices.DeleteFunc(n.chosen, func(other string) bool { return other == name }), name)
	n.chosen = n.chosen[max(0, len(n.chosen)-maxChosenNames):]
	return name
}

func (n *ownName) hasChosen(name string) bool { return slices.Contains(n.chosen, normalizeName(name)) }

// see applies the roster's name for us. One that has not changed may be older than our last rename.
func (n *ownName) see(announced string) {
	if announced != n.announced && n.hasChosen(announced) {
		n.current = announced
	}
	n.announced = announced
}

// normalizeName does what the server does with some names (wire.NormalizeName). Names are authenticated in this form.
func normalizeName(name string) string {
	isSpace := func(r rune) bool { return unicode.Is(unicode.Zs, r) }
	return norm.NFC.String(strings.Join(strings.FieldsFunc(strings.TrimSpace(name), isSpace), " "))
}

// Name returns the name that this client vouches for. It is empty before [Group.SetName], and until then the group
// authenticates no name, like a client of release v0.0.3.
func (g *Group) Name() string { return g.own.current }

// SetName sets the name that this client vouches for.
func (g *Group) SetName(name string) { g.own.current = g.own.choose(name) }

// SetCapabilities sets what later declarations state.
func (g *Group) SetCapabilities(c Capabilities) { g.capabilities = c }

// Declare returns a new value for [DeclarationAttribute], with [Group.Name] if name is empty. To rename, send it with
// the name in one update, and call [Group.SetName] if that succeeds.
func (g *Group) Declare(user, name string) string {
	if name == "" {
		name = g.own.current
	} else {
		name = g.own.choose(name)
	}
	g.sequence++
	return g.keys.sealDeclaration(user, declaration{g.capabilities, g.sequence, hashName(name)})
}

// NeedsDeclaration reports whether the room of the last Update lacks our current declaration.
func (g *Group) NeedsDeclaration() bool {
	i := slices.IndexFunc(g.members, func(m member) bool { return m.id == g.keys.id })
	if i < 0 || g.own.current == "" {
		return false
	}
	k := g.members[i].known
	return !k.isNewest || k.declaration.name != hashName(g.own.current) || k.declaration.capabilities != g.capabilities
}
