package accounts

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hubbub/api/wire"
)

// Length limits, in characters.
const (
	MaxLogin = 32
	MaxAbout = 200

	minLogin                 = 2
	minPassword, maxPassword = 8, 256
	maxLabel                 = 64 // of devices, passkeys and identities
)

// The range of a link's or ban's lifetime, in milliseconds.
const (
	MinTTL = 1000
	MaxTTL = 366 * 24 * 60 * 60 * 1000
)

// PageSize limits the users, accounts or bans in a response.
const PageSize = 100

// CheckLogin validates and normalizes a login.
func CheckLogin(s string) (string, error) {
	s = norm.NFC.String(s)
	if n := utf8.RuneCountInString(s); n < minLogin || n > MaxLogin {
		return "", wire.Invalid("login has %d characters, must have %d to %d", n, minLogin, MaxLogin)
	}
	for _, r := range s {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_' && r != '.' {
			return "", wire.Invalid("login contains %q, only letters, digits and -_. are allowed", r)
		}
	}
	return s, nil
}

// CheckPassword validates a new password.
func CheckPassword(s string) error {
	if n := utf8.RuneCountInString(s); n < minPassword || n > maxPassword {
		return wire.Invalid("password has %d characters, must have %d to %d", n, minPassword, maxPassword)
	}
	return nil
}

// CheckAbout validates a bio.
func CheckAbout(s string) error {
	if n := utf8.RuneCountInString(s); n > MaxAbout {
		return wire.Invalid("about has %d characters, the maximum is %d", n, MaxAbout)
	}
	for _, r := range s {
		if unicode.IsControl(r) {
			return wire.Invalid("about contains the control character %U", r)
		}
	}
	return nil
}

// CheckBanReason validates the reason for a ban from the server.
func CheckBanReason(reason string) error {
	if CheckAbout(reason) != nil {
		return wire.Invalid("reason must be one line of at most %d characters", MaxAbout)
	}
	return nil
}

// CleanLabel strips unprintable characters and truncates to maxLabel.
func CleanLabel(s string) string {
	var kept []rune
	for _, r := range s {
		if unicode.IsPrint(r) && len(kept) < maxLabel {
			kept = append(kept, r)
		}
	}
	return strings.TrimSpace(string(kept))
}
