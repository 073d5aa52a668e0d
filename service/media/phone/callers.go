package phone

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"strconv"
	"strings"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/media/phone/telephony"
)

const (
	// userPrefix starts the user ID of every phone participant.
	userPrefix = "phone:"
	// linesPerNumber limits the calls from one number, which the phones of an office may share.
	linesPerNumber = 4
)

func digitsOf(text string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, text)
}

// nameOf returns the display name of a phone: the last digits of its number, four at most and no more than half.
func nameOf(p telephony.Party) string {
	digits := digitsOf(p.Number)
	if p.Private {
		digits = ""
	}
	return "☎ …" + digits[len(digits)-min(4, len(digits)/2):]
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
	return userPrefix + hex.EncodeToString(mac.Sum(nil)[:10]), nil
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

// joinRequest returns how a phone joins. It never becomes host by being first.
func (s *Service) joinRequest(name string, who identity.Identity) room.JoinRequest {
	j := s.cfg.JoinRequest(name, who, netip.Prefix{})
	j.RoleFixed, j.Attributes = true, map[string]string{"source": "phone"}
	return j
}

// admit returns the identity with which a phone joins a room. A further call from the same number gets an ID with a
// suffix, and a ban of any of them refuses all.
func (s *Service) admit(ctx context.Context, p telephony.Party, name string) (who identity.Identity, err error) {
	base, err := s.userOf(p)
	if err != nil {
		return who, err
	}
	present := make(map[string]bool)
	users, _ := s.cfg.Rooms.Roster(ctx, name)
	for _, user := range users {
		present[user.ID] = true
	}
	for i := linesPerNumber; i >= 1; i-- {
		line := guestOf(identity.User{ID: base, Name: nameOf(p)}, name)
		if i > 1 {
			line.User.ID += "-" + strconv.Itoa(i)
		}
		if err := cmp.Or(s.cfg.CheckBan(line), s.cfg.Catalog.Admit(name, line, netip.Prefix{})); err != nil {
			return who, err
		}
		if _, err := s.cfg.Rooms.Preview(ctx, name, s.joinRequest(name, line)); err != nil &&
			objects.ErrorOf(err).Data.Banned {
			return who, err
		}
		// A second call must not escape a server mute, so it replaces the first.
		if s.cfg.Rooms.FindUser(name, line.User.ID).ServerMuted {
			return line, nil
		}
		if !present[line.User.ID] || i == linesPerNumber {
			who = line
		}
	}
	return who, nil
}
