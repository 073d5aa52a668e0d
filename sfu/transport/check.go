package transport

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"net/netip"
	"strings"
	"sync"

	"github.com/pion/stun/v4"

	"hubbub/sfu/port"
)

// ICESession holds the ICE credentials of one negotiation. It responds to connectivity checks as an ICE-lite agent (RFC
// 8445, sections 2.5 and 7.3). Unlike one, it also sends non-nominating checks as the controlled agent, which all
// clients answer. It is safe for concurrent use.
type ICESession struct {
	username   string // ours:theirs, required in the client's checks
	integrity  stun.MessageIntegrity
	tieBreaker [8]byte

	theirUsername  string // theirs:ours, for our checks
	theirIntegrity stun.MessageIntegrity
}

// newICECredentials returns random credentials that exceed the 24 and 128 bits of RFC 8445, section 5.3.
func newICECredentials() Parameters {
	return Parameters{ICEUfrag: strings.ToLower(rand.Text()[:16]), ICEPassword: rand.Text() + rand.Text()[:6]}
}

// NewICESession returns the session for the exchanged parameters.
func NewICESession(ours, theirs Parameters) *ICESession {
	s := &ICESession{
		username:       ours.ICEUfrag + ":" + theirs.ICEUfrag,
		integrity:      stun.NewShortTermIntegrity(ours.ICEPassword),
		theirUsername:  theirs.ICEUfrag + ":" + ours.ICEUfrag,
		theirIntegrity: stun.NewShortTermIntegrity(theirs.ICEPassword),
	}
	_, _ = rand.Read(s.tieBreaker[:]) // never fails
	return s
}

var errNoCheck = errors.New("not an authenticated connectivity check")

var stunMessages = sync.Pool{New: func() any { return stun.New() }}

// Authenticate reports whether a packet is a connectivity check with valid MESSAGE-INTEGRITY.
func (s *ICESession) Authenticate(packet []byte) bool {
	request := stunMessages.Get().(*stun.Message)
	defer stunMessages.Put(request)
	return s.read(request, packet) == nil
}

// read parses and authenticates a check.
func (s *ICESession) read(request *stun.Message, packet []byte) error {
	request.Reset()
	if _, err := request.Write(packet); err != nil || request.Type != stun.BindingRequest {
		return errNoCheck
	}
	username, err := request.Get(stun.AttrUsername)
	if err != nil || string(username) != s.username || s.integrity.Check(request) != nil {
		return errNoCheck
	}
	return nil
}

// respond returns the response to an authenticated check, valid until release is called. nominated reports
// USE-CANDIDATE. For any other packet it returns errNoCheck and nothing must be sent: real clients do not get this
// wrong, and others should learn nothing.
func (s *ICESession) respond(
	packet []byte, from netip.AddrPort,
) (reply []byte, nominated bool, release func(), err error) {
	request := stunMessages.Get().(*stun.Message)
	defer stunMessages.Put(request)
	if err := s.read(request, packet); err != nil {
		return nil, false, nil, err
	}
	response := stunMessages.Get().(*stun.Message)
	release = func() { stunMessages.Put(response) }
	if request.Contains(stun.AttrICEControlled) {
		// Two controlled agents would never nominate a pair (RFC 8445, section 7.3.1.1). An ICE-lite agent stays
		// controlled, so the client must switch roles.
		err = response.Build(request, stun.NewType(stun.MethodBinding, stun.ClassErrorResponse), stun.CodeRoleConflict,
			s.integrity, stun.Fingerprint)
		if err != nil {
			release()
			return nil, false, nil, errNoCheck
		}
		return response.Raw, false, release, nil
	}
	err = response.Build(request, stun.BindingSuccess,
		&stun.XORMappedAddress{IP: from.Addr().AsSlice(), Port: int(from.Port())}, s.integrity, stun.Fingerprint)
	if err != nil {
		release()
		return nil, false, nil, errNoCheck
	}
	return response.Raw, request.Contains(stun.AttrUseCandidate), release, nil
}

// checkPriority is the priority of a single peer-reflexive candidate (RFC 8445, section 5.1.2.1).
const checkPriority = 110<<24 | 65535<<8 | 255

// check builds a connectivity check (RFC 8445, section 7.2.2).
func (s *ICESession) check(id port.TransactionID) ([]byte, error) {
	m, err := stun.Build(stun.NewTransactionIDSetter(id), stun.BindingRequest, stun.NewUsername(s.theirUsername),
		stun.RawAttribute{Type: stun.AttrICEControlled, Value: s.tieBreaker[:]},
		stun.RawAttribute{Type: stun.AttrPriority, Value: binary.BigEndian.AppendUint32(nil, checkPriority)},
		s.theirIntegrity, stun.Fingerprint)
	if err != nil {
		return nil, err
	}
	return m.Raw, nil
}

// isResponse reports whether a packet is the client's authenticated success response to the check with that ID.
func (s *ICESession) isResponse(packet []byte, id port.TransactionID) bool {
	response := stunMessages.Get().(*stun.Message)
	defer stunMessages.Put(response)
	response.Reset()
	if _, err := response.Write(packet); err != nil || response.Type != stun.BindingSuccess ||
		response.TransactionID != id {
		return false
	}
	return s.theirIntegrity.Check(response) == nil
}
