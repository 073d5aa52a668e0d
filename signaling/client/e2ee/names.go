package e2ee

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// UnknownName stands for a name that failed, if the member's own is not known.
const UnknownName = "?"

const (
	// declarationWait is the time for a newcomer's declaration, which follows the join. Large rooms delay updates by
	// three seconds.
	declarationWait = 4 * time.Second
	// maxKnown limits the members who are remembered, so that listing one again does not reset the checks.
	maxKnown  = 1024
	codeSize  = 30
	codeGroup = 5
)

// NameCheck is the result of comparing the name that the server announces with the one that its owner declares.
type NameCheck byte

// The first three values are a member's byte in the member list of the verification code.
const (
	// NameOlder means that there is no declaration, because of an older client or because the server removes it.
	NameOlder NameCheck = iota
	NameVerified
	// NameFailed means that the member has declared another name, or that the server lists their user twice.
	NameFailed
	// NameChecking means that the member has just arrived, without a declaration so far.
	NameChecking
)

// Member is a participant who has the room key.
type Member struct {
	User         string
	Name         string // the one to show: never one that contradicts their declaration
	Check        NameCheck
	Capabilities Capabilities // 0 unless the name is verified
}

// Status is what a client has verified about its room.
type Status struct {
	// Code has 30 digits, which are equal for members who share the key, the epoch's secret and the member list with
	// its names. It is empty while those change.
	Code    string
	Members []Member // in join order, including this client
	// RenamedTo is the server's name for this client, if the client did not choose it.
	RenamedTo string
}

// known is what we remember about a member.
type known struct {
	firstSeen, lastSeen time.Time
	attribute           string // the last one that was examined
	isNewest            bool   // attribute holds declaration
	declared            bool
	declaration         declaration // the newest so far
	verifiedName        string      // the last name that matched a declaration
}

type knownKey struct {
	id   memberID
	user string
}

// checkNames examines the members, and returns when one of them stops being NameChecking.
func (g *Group) checkNames(now time.Time, participants []Participant) (next time.Time) {
	listed := make(map[string]int, len(participants))
	for _, p := range participants {
		listed[p.User]++
	}
	for i := range g.members {
		m := &g.members[i]
		k := g.recall(now, m)
		due := k.firstSeen.Add(declarationWait)
		matches := k.declared && k.declaration.name == hashName(m.Name)
		if matches {
			k.verifiedName = m.Name
		}
		switch {
		case listed[m.User] > 1 || k.declared && !matches:
			m.check = NameFailed
		case matches:
			m.check = NameVerified
		case now.Before(due):
			m.check, next = NameChecking, earliest(next, due)
		default:
			m.check = NameOlder
		}
		if m.id == g.keys.id {
			g.own.see(m.Name)
		}
	}
	if len(g.known) > maxKnown {
		keys := slices.SortedFunc(maps.Keys(g.known),
			func(a, b knownKey) int { return g.known[b].lastSeen.Compare(g.known[a].lastSeen) })
		for _, key := range keys[maxKnown:] {
			delete(g.known, key)
		}
	}
	return next
}

// recall sets and returns m.known, with the member's declaration applied.
func (g *Group) recall(now time.Time, m *member) *known {
	key := knownKey{m.id, m.User}
	if g.known == nil {
		g.known = make(map[knownKey]*known)
	}
	if g.known[key] == nil {
		g.known[key] = &known{firstSeen: now}
	}
	k := g.known[key]
	m.known, k.lastSeen = k, now
	if m.Declaration != k.attribute {
		d, ok := g.keys.openDeclaration(m.id, m.User, m.Declaration)
		k.attribute, k.isNewest = m.Declaration, ok && d.sequence >= k.declaration.sequence
		if k.isNewest {
			k.declared, k.declaration = true, d
		}
	}
	return k
}

func (m member) shownName() string {
	switch {
	case m.check != NameFailed:
		return m.Name
	case m.known.verifiedName != "":
		return m.known.verifiedName
	}
	return UnknownName
}

// Status describes the room of the last Update.
func (g *Group) Status() Status {
	s := Status{Code: g.code()}
	for _, m := range g.members {
		shown := Member{User: m.User, Name: m.shownName(), Check: m.check}
		if m.check == NameVerified {
			shown.Capabilities = m.known.declaration.capabilities
		}
		s.Members = append(s.Members, shown)
		if m.id == g.keys.id && g.own.current != "" && !g.own.hasChosen(m.Name) {
			s.RenamedTo = m.Name
		}
	}
	return s
}

// code has the form of Discord's voice privacy code: six groups of five digits, each from five bytes (DAVE
// whitepaper, "Displayable Codes").
func (g *Group) code() string {
	if g.sending == nil || g.latest == nil || len(g.latest.members) != len(g.members) {
		return ""
	}
	list := sha256.New()
	for _, id := range g.latest.members {
		m := g.member(id)
		if m == nil || m.check == NameChecking {
			return ""
		}
		name := hashName(m.Name)
		list.Write(slices.Concat(id[:], []byte{byte(m.check), byte(m.known.declaration.capabilities)}, name[:],
			binary.BigEndian.AppendUint32(nil, uint32(len(m.User))), []byte(m.User)))
	}
	var code strings.Builder
	derived := kdf(g.latest.secret, g.keys.auth, "room code"+string(list.Sum(nil)), codeSize)
	for group := range slices.Chunk(derived, codeGroup) {
		fmt.Fprintf(&code, "%05d", binary.BigEndian.Uint64(append(make([]byte, 8-codeGroup), group...))%100_000)
	}
	return code.String()
}
