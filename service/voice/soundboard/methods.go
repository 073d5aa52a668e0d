package soundboard

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/soundboard/sounddb"
)

type playParams struct {
	// A built-in sound's name, or the id of one of the room's.
	Sound string `json:"sound"`
}

// playSound plays a sound to everyone in the room, including the caller. The room's settings must allow it.
func (s *Sounds) playSound(ctx context.Context, c caller.Caller, in playParams) (caller.Continuation, error) {
	own, err := c.Seat.Participant()
	if err != nil {
		return nil, err
	}
	name := c.Seat.Room()
	event := playedEvent{Room: name, Sound: in.Sound, By: identity.User{ID: own.User, Name: own.Name}}
	if isBuiltIn(in.Sound) {
		return nil, s.play(c, event)
	}
	r, persistent := s.cfg.Rooms.Find(name)
	if !persistent {
		return nil, errNoSound
	}
	return func() (any, error) {
		all, err := s.roomSounds(ctx, r)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(all, func(one sounddb.Sound) bool { return one.ID == in.Sound }) {
			return nil, errNoSound
		}
		if err := c.May(policy.PlaySounds, caller.Target{Room: name}); err != nil { // the request may have waited
			return nil, err
		}
		return struct{}{}, s.play(c, event)
	}, nil
}

var errNoSound = wire.NotFound("sound not found")

func (s *Sounds) roomSounds(ctx context.Context, r roomdb.Room) (all []sounddb.Sound, err error) {
	return sounddb.List(ctx, s.cfg.DB, r.Key)
}

type soundsParams struct {
	// The room's name.
	Room string `json:"room"`
}

type soundsResult struct {
	// The room's custom sounds, oldest first. Built-in sounds are not included.
	Sounds []soundObject `json:"sounds"`
}

// soundObject is a Sound of the protocol: a custom soundboard clip of a persistent room.
type soundObject struct {
	// Also the file ID.
	ID   string `json:"id"`
	Name string `json:"name"`
	// The button's label.
	Emoji string `json:"emoji"`
	// The ID of the user who added it.
	By string `json:"by"`
}

func soundOnWire(of sounddb.Sound) soundObject {
	return soundObject{ID: of.ID, Name: of.Name, Emoji: of.Emoji, By: of.By}
}

// list returns a room's custom sounds. Ephemeral rooms have none.
func (s *Sounds) list(ctx context.Context, c caller.Caller, in soundsParams) (caller.Continuation, error) {
	if err := s.cfg.Access.Admit(in.Room, c.Identity, c.QuotaKey.Network); err != nil {
		return nil, err
	}
	r, persistent := s.cfg.Rooms.Find(in.Room)
	return func() (any, error) {
		result := soundsResult{Sounds: []soundObject{}}
		if !persistent {
			return result, nil
		}
		all, err := s.roomSounds(ctx, r)
		for _, one := range all {
			result.Sounds = append(result.Sounds, soundOnWire(one))
		}
		return result, err
	}, nil
}

type addParams struct {
	// The room's name.
	Room string `json:"room"`
	// The ID of the caller's unattached upload: 16-bit PCM WAV, up to 6 seconds and 524,288 bytes.
	File string `json:"file"`
	// Up to 64 characters.
	Name string `json:"name"`
	// The button's label.
	Emoji string `json:"emoji"`
}

type soundResult struct {
	Sound soundObject `json:"sound"`
}

const maxEmoji = 16 // code points, with joiners

// add adds a sound to a persistent room. It requires an account or access token, and permission to play sounds there.
func (s *Sounds) add(ctx context.Context, c caller.Caller, in addParams) (caller.Continuation, error) {
	r, err := s.room(in.Room, c)
	if err != nil {
		return nil, err
	}
	added := sounddb.Sound{ID: in.File, Name: strings.TrimSpace(in.Name), Emoji: in.Emoji, By: c.User.ID}
	switch n := utf8.RuneCountInString(in.Emoji); {
	case s.cfg.Uploads == nil:
		return nil, wire.Unavailable("file uploads are disabled")
	case n < 1 || n > maxEmoji:
		return nil, wire.Invalid("emoji has %d characters, must have 1 to %d", n, maxEmoji)
	case identity.CheckName(in.Emoji) != nil:
		return nil, wire.Invalid("emoji cannot be shown")
	}
	if err := identity.CheckTitle("name", added.Name); err != nil {
		return nil, err
	}
	if err := s.cfg.Access.MayChange(in.Room, c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if err := s.checkFile(ctx, in.File, c.User.ID); err != nil {
			return nil, err
		}
		err := s.cfg.DB.Write(ctx, func(q storage.Querier) error { return sounddb.Add(ctx, q, r.Key, added) })
		if err != nil {
			return nil, toProtocolError(err)
		}
		s.changed.Publish(nil, in.Room)
		return soundResult{soundOnWire(added)}, nil
	}, nil
}

// checkFile verifies that a user's upload is usable as a sound.
func (s *Sounds) checkFile(ctx context.Context, id, owner string) error {
	file, err := s.cfg.Uploads.Get(ctx, id)
	switch {
	case err != nil:
		return toProtocolError(err)
	case file.Owner != owner || file.Conversation != 0:
		return toProtocolError(filedb.ErrNotFound)
	case file.Size > MaxSize:
		return wire.TooLarge("file has %d bytes, maximum for a sound is %d", file.Size, MaxSize)
	}
	content := s.cfg.Uploads.Open(ctx, file)
	defer content.Close() //nolint:errcheck // it was read
	return checkWave(content)
}

type removeParams struct {
	// The room's name.
	Room string `json:"room"`
	// The sound's id.
	Sound string `json:"sound"`
}

// remove deletes a sound from a persistent room. It is allowed for the user who added it, hosts and server moderators.
func (s *Sounds) remove(ctx context.Context, c caller.Caller, in removeParams) (caller.Continuation, error) {
	r, err := s.room(in.Room, c)
	if err != nil {
		return nil, err
	}
	if err := s.cfg.Access.MayChange(in.Room, c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		all, err := s.roomSounds(ctx, r)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(all, func(one sounddb.Sound) bool { return one.ID == in.Sound })
		if i < 0 {
			return nil, errNoSound
		}
		if err := c.May(policy.ModerateMessages, caller.Target{Room: in.Room}); err != nil && all[i].By != c.User.ID {
			return nil, err
		}
		found, err := storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (bool, error) {
			return sounddb.Remove(ctx, q, r.Key, in.Sound)
		})
		if err != nil {
			return nil, err
		}
		if !found { // removed concurrently
			return nil, errNoSound
		}
		s.sweep()
		s.changed.Publish(nil, in.Room)
		return struct{}{}, nil
	}, nil
}

// room returns a persistent room that the caller may enter.
func (s *Sounds) room(name string, c caller.Caller) (roomdb.Room, error) {
	if err := s.cfg.Access.Admit(name, c.Identity, c.QuotaKey.Network); err != nil {
		return roomdb.Room{}, err
	}
	r, persistent := s.cfg.Rooms.Find(name)
	if !persistent {
		return r, wire.NotFound("persistent room not found")
	}
	return r, nil
}

// toProtocolError maps errors from adding a sound to protocol errors.
func toProtocolError(err error) error {
	switch {
	case errors.Is(err, sounddb.ErrNoRoom):
		return wire.NotFound("%s", sounddb.ErrNoRoom)
	case errors.Is(err, filedb.ErrNotFound):
		return wire.NotFound("upload not found or already attached")
	case errors.Is(err, sounddb.ErrTooMany):
		return wire.Conflict("%s: %d", sounddb.ErrTooMany, sounddb.MaxInRoom)
	}
	return err
}
