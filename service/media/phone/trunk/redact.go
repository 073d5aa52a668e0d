package trunk

import (
	"net/netip"
	"regexp"
	"strings"
)

const (
	// maxTraced limits the text of one message. The log cuts off longer values.
	maxTraced = 4000
	hidden    = "…"
)

// The redactor shows only what these patterns and its lists of names allow, so that an unknown or malformed part is
// hidden.
var (
	requestLine = regexp.MustCompile(`^([A-Za-z]{1,20}) +(.*?) +(SIP/\d\.\d)$`)
	statusLine  = regexp.MustCompile(`^(SIP/\d\.\d \d{3})( .*)?$`)
	quotedText  = regexp.MustCompile(`"(?:[^"\\]|\\.)*(?:"|\\?$)`)
	// addressPart matches a SIP URI up to its port, a tel URI up to its parameters, a parameter, or punctuation.
	addressPart = regexp.MustCompile(`(?i)(sips?:)(?:([^<>\s]*)@)?(\[[0-9a-f:.]+\]|[a-z0-9.-]+)(:\d{1,5}\b)?` +
		`|(tel:)([^;<>\s]*)|;\s*([a-z][a-z.+-]*)(?:\s*=\s*([^;,<>?\s]*))?|[<>]|,\s|^\*$`)
	shownParameter = regexp.MustCompile(`(?i)^(transport|lr|user|tag|ftag|expires|q|received|rport|branch|maddr|ttl` +
		`|privacy|screen|party|reason|counter|cause|index|reg-id)$`)
	authScheme    = regexp.MustCompile(`(?i)^(Digest|Basic|Bearer)\b`)
	authParameter = regexp.MustCompile(`(?i)([a-z]+)\s*=\s*("(?:[^"\\]|\\.)*"?|[^,\s]*)`)
	// numberLike matches a word with a digit, and the groups of digits after it.
	numberLike = regexp.MustCompile(`[\w+/]*\d[\w+/]*(?:[ ().-]+\d\w*)*`)
	// phoneLike matches seven or more digits, also in groups. Dots end it, so that versions stay readable.
	phoneLike = regexp.MustCompile(`\d(?:[ ()-]*\d){6,}`)
	// foreignText matches where another line has run into a header that is shown as it is.
	foreignText = regexp.MustCompile(`(?i)[\x00-\x08\x0a-\x1f"<]|\b(?:sips?|tel|inline):|Digest |Signal *=`)
	longDigits  = regexp.MustCompile(`\d{4,}`)
	hexWord     = regexp.MustCompile(`(?i)[0-9a-f]{7,}`)
	shownSDP    = regexp.MustCompile(`^(?:[vtb]=[\w :]*$|c=IN IP[46] \S+$|m=\w+ \d+ [\w/ ]+$` +
		`|a=(?:rtpmap|fmtp|ptime|maxptime|rtcp|mid|setup):.*|a=crypto:\d+ \w+ |a=[a-z-]+(?::|$)|[a-z]=)`)
)

// redactor removes credentials, SRTP keys, key presses, names and phone numbers from a message.
type redactor struct {
	// ownUsers are the configured users, which stay readable.
	ownUsers [2]string
}

// redact returns the message as printable lines.
func (r redactor) redact(message []byte) string {
	t := splitText(message[:min(len(message), maxMessage)])
	kind := strings.ToLower(strings.Join(t.values("Content-Type"), ""))
	hasSDP := strings.HasPrefix(kind, sdpType) || strings.HasPrefix(kind, "multipart/")
	lines := []string{r.startLine(t.start)}
	for _, header := range t.headers {
		lines = append(lines, r.header(header, hasSDP))
	}
	if hasSDP {
		lines = append(append(lines, ""), redactSDP(t.body)...)
	} else if t.body != "" {
		lines = append(lines, "", hidden)
	}
	for i := range lines {
		lines[i] = printable(lines[i])
	}
	text := strings.Join(lines, "\n")
	if len(text) > maxTraced {
		return strings.ToValidUTF8(text[:maxTraced], "") + hidden
	}
	return text
}

func (r redactor) startLine(line string) string {
	if parts := statusLine.FindStringSubmatch(line); parts != nil {
		return parts[1] + withoutNumbers(parts[2])
	}
	if parts := requestLine.FindStringSubmatch(line); parts != nil {
		return parts[1] + " " + r.address(parts[2]) + " " + parts[3]
	}
	return hidden
}

func (r redactor) header(line string, hasSDP bool) string {
	name, value, found := strings.Cut(line, ":")
	if name, value = strings.TrimSpace(name), strings.TrimSpace(value); !found || !isToken(name) {
		return hidden
	}
	switch longName(name) {
	case "via", "call-id":
		value = withoutNumbersInID(withoutForeignText(value))
	case "cseq", "max-forwards", "content-type", "expires", "min-expires", "allow", "supported",
		"require", "proxy-require", "unsupported", "session-expires", "min-se", "privacy",
		"accept", "allow-events", "date", "rseq", "rack", "content-disposition", "p-early-media":
		value = withoutForeignText(value)
	case "user-agent", "server":
		value = phoneLike.ReplaceAllString(withoutForeignText(value), hidden)
	case "content-length":
		if !hasSDP && value != "0" || len(value) > len("65535") {
			value = hidden // it would tell * and # from digits
		}
	case "from", "to", "contact", "route", "record-route", "path", "service-route", "p-asserted-identity",
		"p-preferred-identity", "p-called-party-id", "remote-party-id", "diversion", "history-info", "refer-to",
		"referred-by":
		value = r.address(value)
	case "authorization", "proxy-authorization", "www-authenticate", "proxy-authenticate":
		value = r.authentication(value)
	case "reason":
		value = withoutNumbers(quotedText.ReplaceAllString(value, hidden)) // its text may name a caller
	case "warning", "retry-after", "event":
		value = withoutNumbers(value)
	default:
		value = hidden
	}
	return longDigits.ReplaceAllString(name, hidden) + ": " + value
}

// address redacts a URI, or a header of names, URIs and parameters.
func (r redactor) address(value string) string {
	value = quotedText.ReplaceAllStringFunc(value, func(quoted string) string {
		if name := strings.Trim(quoted, `"`); isAnonymous(name) {
			return name
		}
		return hidden
	})
	var out strings.Builder
	other := func(text string) {
		if word := strings.TrimSpace(text); word != "" && !isAnonymous(word) {
			text = strings.Replace(text, word, hidden, 1)
		}
		out.WriteString(text)
	}
	end := 0
	for _, at := range addressPart.FindAllStringIndex(value, -1) {
		other(value[end:at[0]])
		out.WriteString(r.addressPart(addressPart.FindStringSubmatch(value[at[0]:at[1]])))
		end = at[1]
	}
	other(value[end:])
	return out.String()
}

// addressPart redacts a match of the pattern addressPart.
func (r redactor) addressPart(match []string) string {
	scheme, user, host, port, tel, number := match[1], match[2], match[3], match[4], match[5], match[6]
	switch parameter, value := match[7], match[8]; {
	case scheme != "" && user != "":
		return scheme + r.user(user) + "@" + redactHost(host) + port
	case scheme != "":
		return scheme + redactHost(host) + port
	case tel != "":
		return tel + r.user(number)
	case value != "" && !shownParameter.MatchString(parameter):
		return ";" + parameter + "=" + hidden
	}
	return withoutNumbersInID(match[0])
}

// user keeps only the shape of a number, such as +xxxxxxxxxxx. Its last digits might be those of a PIN, or withheld.
func (r redactor) user(user string) string {
	if user == "hubbub" || isAnonymous(user) || user == r.ownUsers[0] || user == r.ownUsers[1] {
		return user
	}
	number, plus := strings.CutPrefix(user, "+")
	if len(number) > 20 || strings.Trim(number, "0123456789") != "" {
		return hidden
	}
	return map[bool]string{true: "+"}[plus] + strings.Repeat("x", len(number))
}

// redactHost hides a number in the place of the host.
func redactHost(host string) string {
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return host
	}
	if strings.Trim(host, "0123456789.-") == "" {
		return hidden
	}
	return longDigits.ReplaceAllString(host, hidden)
}

// authentication redacts a challenge or credentials. A digest and its nonces would allow guessing the password offline.
func (r redactor) authentication(value string) string {
	scheme := authScheme.FindString(value)
	if !strings.EqualFold(scheme, "Digest") {
		return strings.TrimSpace(scheme + " " + hidden)
	}
	var parameters []string
	for _, match := range authParameter.FindAllStringSubmatch(value, -1) {
		name, shown := match[1], match[2]
		switch strings.ToLower(name) {
		case "realm", "algorithm", "qop", "stale", "nc":
			if strings.Contains(shown, "=") { // a missing quote has swallowed other parameters
				shown = hidden
			}
		case "username":
			shown = `"` + r.user(strings.Trim(shown, `"`)) + `"`
		case "nonce", "cnonce", "response", "opaque", "uri", "domain":
			shown = hidden
		default:
			continue
		}
		parameters = append(parameters, name+"="+shown)
	}
	return scheme + " " + strings.Join(parameters, ", ")
}

func withoutForeignText(value string) string {
	if at := foreignText.FindStringIndex(value); at != nil {
		return value[:at[0]] + hidden
	}
	return value
}

// withoutNumbersInID hides what might be a phone number, of which some gateways build Call-IDs, tags and branches.
// Digits within a longer hexadecimal word are random, and stay.
func withoutNumbersInID(id string) string {
	return hexWord.ReplaceAllStringFunc(id, func(word string) string {
		if strings.Trim(word, "0123456789") != "" {
			return word
		}
		return strings.Repeat("x", len(word))
	})
}

// withoutNumbers hides what might be a phone number, a PIN or a digest in free text. Status and cause codes stay.
func withoutNumbers(text string) string {
	return numberLike.ReplaceAllStringFunc(text, func(word string) string {
		if len(word) <= 3 {
			return word
		}
		return hidden
	})
}

// redactSDP keeps addresses, codecs and directions. Lines that are not SDP, as of other parts, are left out.
func redactSDP(body string) (lines []string) {
	inSDP := false
	for line := range strings.Lines(body) {
		line = strings.TrimSpace(line)
		inSDP = line == "v=0" || inSDP && !strings.HasPrefix(line, "--")
		if shown := shownSDP.FindString(line); inSDP && shown != "" {
			if shown != line {
				shown += hidden
			}
			lines = append(lines, shown)
		}
	}
	return lines
}
