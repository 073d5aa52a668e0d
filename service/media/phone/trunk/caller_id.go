package trunk

import (
	"net/url"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// anonymousNames are what trunks send instead of a withheld name or number.
var anonymousNames = []string{"anonymous", "unknown", "unavailable", "restricted", "private", "blocked", "withheld"}

// standInNumbers spell ANONYMOUS, UNKNOWN, UNAVAILABLE, RESTRICTED and BLOCKED on a keypad. Some trunks send them instead
// of a withheld number.
var standInNumbers = []string{"266696687", "8656696", "86282452253", "7378742833", "2562533"}

// callerOf prefers the identity that the trunk asserts, by RFC 3325 or its predecessor draft-ietf-sip-privacy-04, to the
// From header, which a caller may choose.
func callerOf(invite *sip.Request) telephony.Party {
	shown := userOf(invite.From().Address.String())
	p := telephony.Party{
		Number:  userOf(firstOf(invite, "P-Asserted-Identity")),
		Private: shown == "" || wantsPrivacy(invite),
	}
	if p.Number == "" {
		p.Number = shown
	}
	if p.Number == "" {
		p.Number = userOf(firstOf(invite, "Remote-Party-ID"))
	}
	return p
}

// wantsPrivacy reports whether a request shows in any way that its caller withholds their identity.
func wantsPrivacy(invite *sip.Request) bool {
	from := invite.From()
	if isAnonymous(strings.Trim(from.DisplayName, `" `)) || strings.EqualFold(from.Address.Host, "anonymous.invalid") ||
		slices.ContainsFunc(tokensOf(invite, "Privacy"), func(t string) bool { return t != "none" }) {
		return true
	}
	headers := strings.ToLower(strings.Join(valuesOf(invite, "Remote-Party-ID", "RPID-Privacy"), ";"))
	for parameter := range strings.SplitSeq(headers, ";") {
		name, value, _ := strings.Cut(parameter, "=")
		if name = strings.TrimSpace(name); (name == "privacy" || name == "rpi-privacy") &&
			strings.Trim(value, `" `) != "off" {
			return true
		}
	}
	return false
}

func isAnonymous(name string) bool { return slices.Contains(anonymousNames, strings.ToLower(name)) }

// userOf returns the user or number in the first sip, sips or tel URI of a header, or "" for an anonymous one.
func userOf(value string) string {
	if _, inner, bracketed := strings.Cut(value, "<"); bracketed {
		value = inner
	}
	scheme, user, _ := strings.Cut(value, ":")
	if !strings.EqualFold(scheme, "tel") && !strings.Contains(user, "@") {
		return ""
	}
	if end := strings.IndexAny(user, "@;>,:"); end >= 0 {
		user = user[:end]
	}
	user, _ = url.PathUnescape(user) // empty if malformed
	if digits := strings.TrimLeft(
		user,
		"+0",
	); digits == "" || isAnonymous(user) ||
		slices.Contains(standInNumbers, digits) {
		return ""
	}
	return user
}
