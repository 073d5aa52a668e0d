package keylink

import (
	"regexp"
	"strings"
)

// Link is what a link to a room says, after any repair.
type Link struct {
	Host  string // with the port; empty if the link has none
	Room  string // empty if the link lost it
	Token string // the access token
	// Encrypted is set for any link to an encrypted room. If Key is not valid, the link is damaged beyond repair.
	Encrypted bool
	Key       string
	// Exposed says that the key is not behind a "#", so that opening the link sends it to a server.
	Exposed bool
}

var (
	roomPath      = regexp.MustCompile(`(?i)/r/[\p{L}\p{N}._:-]`)
	roomName      = regexp.MustCompile(`^[\p{L}\p{N}\p{M}._:-]*`)
	keyNext       = regexp.MustCompile(`(?i)^[#?&]k=`)
	looseMarker   = regexp.MustCompile(`(?i)^/?[#?&]+(?:k(?:ey)?[=:]?)?`)
	keyRemains    = regexp.MustCompile(`(?i)[#?&]k(?:=|$)([\w-]*)`)
	otherFragment = regexp.MustCompile(`^/?(?:\?[^#]*)?#([^.]*)\.?$`)
	keyParts      = regexp.MustCompile(`[\w-]{8,}`)
	keyName       = regexp.MustCompile(`(?i)[#?&]k`)
	hostAtEnd     = regexp.MustCompile(`(?i)https?://([^/?#]+)$`)
	tokenParam    = regexp.MustCompile(`[#&]token=([\w.-]+)`)
)

// Parse reads a room link that may have been re-encoded, wrapped or cut. ok is false if text has neither room nor key.
func Parse(text string) (link Link, ok bool) {
	link, ok = parse(text, true)
	if len(link.Key) == keyCharacters {
		return link, true
	}
	if narrowed, found := parse(text, false); narrowed.Encrypted || !ok {
		return narrowed, found
	}
	return link, true
}

func parse(original string, keepWide bool) (link Link, ok bool) {
	d := decode(original, keepWide)
	keyAt := len(d.text)
	if all := d.find(nil); len(all) > 0 {
		keyAt, link.Key, link.Encrypted = all[0].start, all[0].key, true
	}
	paths := roomPath.FindAllStringIndex(d.text[:keyAt], -1)
	if len(paths) == 0 && !link.Encrypted {
		return Link{}, false
	}
	from := 0
	if len(paths) > 0 {
		path := paths[len(paths)-1][0]
		from = path + len("/r/")
		link.Host = strings.ToLower(firstGroup(hostAtEnd, d.text[:path]))
	}
	link.Room = roomName.FindString(d.text[from:keyAt])
	unbroken := min(1, len(link.Room))
	for unbroken < len(link.Room) && !d.gaps[from+unbroken] {
		unbroken++
	}
	switch {
	case !link.Encrypted: // white space ends the name, unless the link was wrapped there and goes on with its key
		link.Room = link.Room[:unbroken]
	case from == 0 && (d.gaps[unbroken] || !keyNext.MatchString(d.text[len(link.Room):])):
		link.Room = "" // without a path, only "NAME#k=KEY" names a room
	}
	after := from + len(link.Room)
	if !link.Encrypted && !d.gaps[after] {
		link.Key, link.Encrypted = d.unmarkedKeyAt(after)
		keyAt = after
		if name := keyName.FindStringIndex(d.text[after:]); name != nil {
			keyAt += name[0]
		}
	}
	link.Token = firstGroup(tokenParam, d.text[after:])
	link.Exposed = link.Key != "" && !strings.Contains(original[:d.ends[keyAt]], "#")
	return link, true
}

// unmarkedKeyAt reads what follows a room's name for a key that lost its "k=", or a "k" that lost its key.
func (d decoded) unmarkedKeyAt(after int) (key string, ok bool) {
	if marker := looseMarker.FindString(d.text[after:]); marker != "" {
		for _, at := range []int{after + len(marker), after + 1} {
			if key := d.wholeKeyAt(at); key != "" {
				return key, true
			}
		}
	}
	if match := keyRemains.FindStringSubmatch(d.text[after:]); match != nil {
		return match[1], true
	}
	// A room link's fragment holds a key or an access token, so anything else that is random is what remains of a key.
	if fragment := firstGroup(otherFragment, d.text[after:]); !strings.Contains(fragment, "token=") {
		for _, part := range keyParts.FindAllString(fragment, -1) {
			if looksRandom(part) {
				return part[:min(len(part), keyCharacters-1)], true
			}
		}
	}
	return "", false
}

func firstGroup(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}
