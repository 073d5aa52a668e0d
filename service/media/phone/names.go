package phone

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
	"hubbub/service/media/phone/telephony"
)

const (
	// namePrefix starts the name of every caller, so that it marks them in captions, transcripts and any client.
	namePrefix = "☎ "
	// maxCallerName leaves room for namePrefix in a display name, in code points.
	maxCallerName = 62

	kindRename = "phone_rename"
)

// nameOf returns a phone's masked number: its last digits, four at most and no more than half.
func nameOf(p telephony.Party) string {
	digits := digitsOf(p.Number)
	if p.Private {
		digits = ""
	}
	return namePrefix + "…" + digits[len(digits)-min(4, len(digits)/2):]
}

// defaultName returns the name of a caller whom no host has named. One without a number gets a code such as #K7Q, and
// further calls from a number get that of their line.
func defaultName(p telephony.Party, user string) string {
	name := nameOf(p)
	if strings.HasSuffix(name, "…") {
		const letters, digits = "ABCDEFGHJKLMNPQRSTUVWXYZ", "23456789"
		sum := sha256.Sum256([]byte(user))
		pick := func(from string, i int) byte { return from[int(sum[i])%len(from)] }
		return namePrefix + string([]byte{'#', pick(letters, 0), pick(digits, 1), pick(letters, 2)})
	}
	if _, line, further := strings.Cut(user, "-"); further {
		name += " (" + line + ")"
	}
	return name
}

// parseName returns the display name for what a host has entered, or "" if that is empty.
func parseName(text string) (string, error) {
	name := strings.TrimSpace(strings.TrimLeft(text, namePrefix+"\ufe0f"))
	if name == "" {
		return "", nil
	}
	if n := utf8.RuneCountInString(name); n > maxCallerName {
		return "", wire.Invalid("name has %d characters, must be at most %d", n, maxCallerName)
	}
	if err := identity.CheckName(name); err != nil {
		return "", err
	}
	return namePrefix + name, nil
}

type renameCallerParams struct {
	caller.RoomParams

	// The user ID of the caller's participant.
	User string `json:"user"`
	// Up to 62 characters, which are shown after `☎ `. An empty name restores the default.
	Name string `json:"name"`
}

// renameCaller names a phone caller for the rest of their call. Allowed for the room's hosts and server moderators.
func (s *Service) renameCaller(
	ctx context.Context, c caller.Caller, in renameCallerParams,
) (caller.Continuation, error) {
	if s.cfg.Agent == nil {
		return nil, errDisabled
	}
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	name, err := parseName(in.Name)
	if err != nil {
		return nil, err
	}
	q := renameRequest{User: in.User, Name: name}
	q.Room, _ = in.Target(c)
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
		defer cancel()
		own, _ := s.serveRename(ctx, s.cfg.Nodes.Self(), q) // never fails
		all := []renameResponse{own}
		if !own.Found && !s.cfg.Nodes.IsStandalone() {
			all = rpc.CallAll[renameResponse](ctx, s.cfg.Nodes, kindRename, q)
		}
		switch i := slices.IndexFunc(all, func(a renameResponse) bool { return a.Found }); {
		case i < 0:
			return nil, wire.NotFound("this user is no phone caller in the room")
		case all[i].Error != nil:
			return nil, all[i].Error
		}
		return struct{}{}, nil
	}, nil
}

// renameRequest is sent between nodes as JSON.
type renameRequest struct {
	Room string `json:"room"`
	User string `json:"user"`
	Name string `json:"name"` // from parseName
}

type renameResponse struct {
	Found bool        `json:"found"`
	Error *wire.Error `json:"error,omitempty"`
}

// serveRename renames a caller of this node.
func (s *Service) serveRename(ctx context.Context, _ node.Process, q renameRequest) (renameResponse, error) {
	var found *participant
	s.mu.Lock()
	for p := range s.attendees {
		if p.name == q.Room && p.who.User.ID == q.User {
			found = p
		}
	}
	s.mu.Unlock()
	if found == nil {
		return renameResponse{}, nil
	}
	return renameResponse{Found: true, Error: found.rename(ctx, q.Name)}, nil
}

// rename sets the name that a host has given, or with "" restores the default. It is safe for concurrent use.
func (p *participant) rename(ctx context.Context, given string) *wire.Error {
	shown := given
	if given == "" {
		shown = p.who.User.Name
	}
	if err := p.seat.Update(ctx, room.Change{Name: &shown}, func(room.Participant) {}); err != nil {
		return objects.ErrorOf(err)
	}
	p.givenName.Store(&given)
	return nil
}

// shown returns the caller's identity with the name that the room sees. It is safe for concurrent use.
func (p *participant) shown() identity.Identity {
	who := p.who
	if given := p.givenName.Load(); given != nil && *given != "" {
		who.User.Name = *given
	}
	return who
}
