package phone

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"strconv"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/media/phone/telephony"
)

// linesPerNumber limits the calls from one number, which the phones of an office may share.
const linesPerNumber = 4

func digitsOf(text string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, text)
}

// canonical returns what identifies a phone, however a trunk or a host writes its number: the last nine digits, which
// leave out the country code and the trunk prefix.
func canonical(number string) string {
	if strings.Trim(number, "+0123456789-.() ") != "" {
		return number // a SIP user
	}
	digits := digitsOf(number)
	return digits[max(len(digits)-9, 0):]
}

// userOf returns a phone's user ID. It is the same in every call, so that bans and server mutes hold, but does not
// reveal the number. A phone without a number gets a new one.
func (s *Service) userOf(p telephony.Party) (string, error) {
	secret := s.cfg.Secret()
	if secret == nil {
		return "", wire.Unavailable("database unavailable")
	}
	number := canonical(p.Number)
	if number == "" {
		number = rand.Text()
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("phone number\n" + number))
	return identity.PhonePrefix + hex.EncodeToString(mac.Sum(nil)[:10]), nil
}

// guestOf returns a phone's identity in a room. A PIN or a host's call counts as a guest's invitation.
func guestOf(user identity.User, name string) identity.Identity {
	return identity.Identity{
		User:   user,
		Named:  true,
		Guest:  true,
		Grants: identity.Grants{Room: name, Role: room.Speaker},
	}
}

// joinRequest returns how a phone joins. It never becomes host by being first. One that a host has called passes the
// lock.
func (s *Service) joinRequest(name string, who identity.Identity, called bool) room.JoinRequest {
	j := s.cfg.JoinRequest(name, who, netip.Prefix{})
	j.RoleFixed, j.Admin, j.Attributes = true, called, attributesOf(false, "")
	return j
}

// checkTicket returns an error unless the issuer of a ticket could issue it now.
func (cfg *Config) checkTicket(t ticket) error {
	return cfg.Grants.Check(t.grant(), t.action)
}

// linesOf returns the identities that calls from a phone have in a room. All but the first have an ID with a suffix.
func (s *Service) linesOf(p telephony.Party, name string) ([]identity.Identity, error) {
	base, err := s.userOf(p)
	if err != nil {
		return nil, err
	}
	lines := make([]identity.Identity, linesPerNumber)
	for i := range lines {
		if lines[i] = guestOf(identity.User{ID: base, Name: nameOf(p)}, name); i > 0 {
			lines[i].User.ID += "-" + strconv.Itoa(i+1)
		}
	}
	return lines, nil
}

// checkLines returns an error if one of a number's lines is banned, and otherwise those that are server muted or timed
// out. A decision about one line is about the number. It does not block.
func (s *Service) checkLines(lines []identity.Identity, name string) (silenced []identity.Identity, err error) {
	in := caller.Target{Room: name}
	for _, line := range lines {
		who := caller.Viewer{Identity: line}
		if err := s.cfg.CheckBan(line); err != nil {
			return nil, err
		}
		if err := s.cfg.Access.Check(who, nil, policy.Enter, in); err != nil {
			return nil, err
		}
		if err := s.cfg.Access.Check(who, nil, policy.Speak, in); err != nil {
			if cause := objects.ErrorOf(err).Data; cause.ServerMuted || cause.TimeoutUntil != 0 {
				silenced = append(silenced, line)
			}
		}
	}
	return silenced, nil
}

// admit returns the identity with which a phone joins a room, and all lines of its number.
func (s *Service) admit(
	ctx context.Context, p telephony.Party, name string,
) (who identity.Identity, lines []identity.Identity, err error) {
	if lines, err = s.linesOf(p, name); err != nil {
		return who, nil, err
	}
	silenced, err := s.checkLines(lines, name)
	if err != nil {
		return who, nil, err
	}
	// Only the owner node of an ephemeral room may know its bans.
	for _, line := range lines {
		if _, err := s.cfg.Rooms.Preview(ctx, name, s.joinRequest(name, line, false)); err != nil &&
			objects.ErrorOf(err).Data.Banned {
			return who, nil, err
		}
	}
	// A further call takes the line of a server mute, and replaces a call on it, so that hosts see and can lift it.
	if len(silenced) > 0 {
		return silenced[0], lines, nil
	}
	present := make(map[string]bool)
	users, _, err := s.cfg.Rooms.Roster(ctx, name)
	if err != nil {
		return who, nil, err
	}
	for _, user := range users {
		present[user.ID] = true
	}
	for _, who = range lines {
		if !present[who.User.ID] {
			break
		}
	}
	return who, lines, nil
}
