package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"hubbub/service/media/phone"
	"hubbub/service/media/phone/line"
	"hubbub/service/media/phone/telephony"
)

// SIP are the settings of phone calls.
type SIP struct {
	Trunk       string       `placeholder:"URI" unset:"none" help:"SIP provider or PBX: sip:USER:PASSWORD@HOST[:PORT], optionally with ;transport=tcp or ;transport=tls. With a password, the server registers there, unless --sip-no-register is set. Set it in the environment, since other local users can see flags."`
	AuthUser    string       `placeholder:"NAME" unset:"the user of --sip-trunk" help:"User for digest authentication, for a trunk that issues one in addition to the SIP user."`
	NoRegister  bool         `help:"Do not register at the trunk. Its password only authenticates outgoing calls."`
	Listen      string       `placeholder:"HOST:PORT" unset:"a free UDP port" help:"Listen address for SIP over UDP and TCP, such as :5060, for a trunk without registration."`
	TLSListen   string       `name:"tls-listen" placeholder:"HOST:PORT" unset:"none" help:"Listen address for SIP over TLS, such as :5061, with the certificate of --domain."`
	Allow       []proxyRange `placeholder:"IP[/BITS]" unset:"only the host of --sip-trunk" help:"Addresses or CIDR ranges that may send calls and their audio. Repeatable."`
	Number      []string     `placeholder:"NUMBER" unset:"the trunk's user, if it starts with +" help:"Phone number to show in invitations. Repeatable."`
	Domain      string       `placeholder:"NAME" unset:"the host of --sip-trunk" help:"Domain in the From and To headers, for a provider whose domain differs from its proxy."`
	CallerID    string       `name:"caller-id" placeholder:"NUMBER" unset:"the user of --sip-trunk" help:"Number in the From header of outgoing calls."`
	DialPrefix  []string     `placeholder:"PREFIX" unset:"none (no outgoing calls)" help:"Hosts may call numbers that start with this, such as +4930. Repeatable."`
	MaxCalls    int          `placeholder:"NUMBER" default:"100" help:"Maximum simultaneous phone calls per node."`
	MaxOutgoing int          `placeholder:"NUMBER" default:"4" help:"Maximum simultaneous outgoing calls."`
	MediaPorts  portRange    `placeholder:"FIRST-LAST" default:"20000-20999" help:"UDP ports for the audio of phone calls. Each call takes two, for RTP and RTCP."`
	SRTP        string       `name:"srtp" default:"auto" enum:"auto,optional" help:"auto requires SRTP in calls over TLS. optional also permits plain RTP there, and offers it in outgoing calls."`
	Language    string       `default:"en" enum:"en,zh,en+zh,zh+en" help:"Language of the spoken prompts. With two, callers hear the first and can press * for the second."`
	Prompts     string       `placeholder:"FOLDER" unset:"built in" help:"Folder of WAV files that replace the spoken prompts of the first language."`
	Trace       bool         `help:"Log every SIP message, without credentials, keys, PINs and phone numbers."`
}

// portRange is an inclusive range of ports.
type portRange line.Ports

// UnmarshalText parses FIRST-LAST.
func (r *portRange) UnmarshalText(text []byte) error {
	from, to, _ := strings.Cut(string(text), "-")
	first, firstErr := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
	last, lastErr := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
	if firstErr != nil || lastErr != nil || first == 0 || last <= first {
		return fmt.Errorf("expected a range of at least two ports, such as 20000-20999, but got %q", text)
	}
	*r = portRange{uint16(first), uint16(last)}
	return nil
}

// Enabled reports whether phone calls are configured.
func (s SIP) Enabled() bool { return s.Trunk != "" || s.Listen != "" || s.TLSListen != "" }

// Languages returns the one or two languages of the prompts.
func (s SIP) Languages() []string { return strings.Split(s.Language, "+") }

// Agent returns the part of the configuration that the settings determine. They must have passed Check.
func (s SIP) Agent() telephony.Config {
	cfg := telephony.Config{
		Domain:       s.Domain,
		Listen:       s.Listen,
		TLSListen:    s.TLSListen,
		Ports:        line.Ports(s.MediaPorts),
		OptionalSRTP: s.SRTP == "optional",
		Trace:        s.Trace,
	}
	cfg.Trunk, _ = telephony.ParseURI(s.Trunk) // zero without a trunk
	cfg.Trunk.AuthUser, cfg.Trunk.NoRegister = s.AuthUser, s.NoRegister
	cfg.CallerID, _ = phone.ParseNumber(s.CallerID)
	for _, allowed := range s.Allow {
		cfg.Allow = append(cfg.Allow, netip.Prefix(allowed))
	}
	return cfg
}

// Phone is like Agent, for the phone service.
func (s SIP) Phone() phone.Settings {
	cfg := phone.Settings{Numbers: s.Number, MaxCalls: s.MaxCalls, MaxOutgoing: s.MaxOutgoing}
	if user := s.Agent().Trunk.User; len(cfg.Numbers) == 0 && strings.HasPrefix(user, "+") {
		cfg.Numbers = []string{user}
	}
	for _, text := range s.DialPrefix {
		prefix, _ := phone.ParseNumber(text)
		cfg.DialPrefixes = append(cfg.DialPrefixes, prefix)
	}
	return cfg
}

func (s *Server) checkSIPTrunk() error {
	if s.SIP.Enabled() && s.ClusterListen != "" && s.Database == "" {
		return errors.New("phone calls need --database: a cluster without one cannot store PINs")
	}
	if s.SIP.Trunk == "" {
		return nil
	}
	uri, err := telephony.ParseURI(s.SIP.Trunk)
	if err == nil && !uri.Registers() && !s.SIP.NoRegister && !s.SIP.worksUnregistered() {
		return errors.New(
			"without a password the server does not register, so no call can arrive: add one, or set --sip-listen",
		)
	}
	return err
}

func (s SIP) checkAuthUser() error {
	switch {
	case s.AuthUser == "":
		return nil
	case strings.ContainsFunc(s.AuthUser, func(r rune) bool { return r <= ' ' || r == '"' || r == '\\' }):
		return errors.New("expected a user without spaces, quotes or backslashes")
	case s.Agent().Trunk.Password == "":
		return errors.New("needs a password in --sip-trunk: sip:USER:PASSWORD@HOST")
	}
	return nil
}

func (s SIP) checkNoRegister() error {
	if s.NoRegister && s.Trunk != "" && !s.worksUnregistered() {
		return errors.New("without a registration no call can arrive: set --sip-listen, or --sip-dial-prefix")
	}
	return nil
}

// worksUnregistered reports whether any call is possible without a registration.
func (s SIP) worksUnregistered() bool {
	return s.Listen != "" || s.TLSListen != "" || len(s.DialPrefix) > 0
}

func (s *Server) checkSIPTLS() error {
	if s.SIP.TLSListen != "" && !s.Secure() {
		return errors.New("needs --domain, whose certificate it uses")
	}
	return checkOptionalAddress(s.SIP.TLSListen)
}

func (s SIP) checkAllow() error {
	if s.Enabled() && s.Trunk == "" && len(s.Allow) == 0 {
		return errors.New("name the addresses of your trunk, or nobody can call")
	}
	return nil
}

func (s SIP) checkDomain() error {
	if s.Domain != "" && !telephony.IsHost(s.Domain) {
		return fmt.Errorf("expected a name such as sip.example.org but got %q", s.Domain)
	}
	return nil
}

func (s SIP) checkCallerID() error {
	if _, ok := phone.ParseNumber(s.CallerID); !ok && s.CallerID != "" {
		return fmt.Errorf("expected a phone number but got %q", s.CallerID)
	}
	return nil
}

func (s SIP) checkDialPrefixes() error {
	for _, text := range s.DialPrefix {
		if _, ok := phone.ParseNumber(text); !ok {
			return fmt.Errorf("expected digits after an optional + but got %q", text)
		}
	}
	if len(s.DialPrefix) > 0 && s.Trunk == "" {
		return errors.New("needs --sip-trunk, through which calls are placed")
	}
	return nil
}
