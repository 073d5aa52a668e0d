package emoji

import (
	"context"
	"errors"
	"regexp"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/imaging"
	"hubbub/internal/storage"
	"hubbub/service/chat/emoji/emojidb"
	"hubbub/service/chat/files/filedb"
)

// Limits of an image.
const (
	maxBytes = 512 << 10
	maxSide  = 512 // pixels
)

var validName = regexp.MustCompile(`^[a-z0-9_]{2,32}$`)

// extensions lists the accepted media types.
var extensions = map[string]string{
	imaging.PNG: ".png", imaging.APNG: ".png", imaging.GIF: ".gif", imaging.WebP: ".webp", imaging.JPEG: ".jpg",
}

// emojiObject is a CustomEmoji of the protocol: an image that replaces `:name:` in messages and reactions.
type emojiObject struct {
	// Also the file ID of its image.
	ID string `json:"id"`
	// Without the colons.
	Name string `json:"name"`
}

type customEmojiResult struct {
	// Oldest first.
	Emoji []emojiObject `json:"emoji"`
}

// list returns the server's custom emoji.
func (s *Service) list(ctx context.Context, _ caller.Caller, _ struct{}) (caller.Continuation, error) {
	return func() (any, error) {
		result := customEmojiResult{Emoji: []emojiObject{}}
		if s.cfg.Uploads == nil {
			return result, nil
		}
		all, err := emojidb.List(ctx, s.cfg.DB)
		for _, one := range all {
			result.Emoji = append(result.Emoji, emojiObject(one))
		}
		return result, err
	}, nil
}

type createParams struct {
	// 2 to 32 of `a-z`, `0-9` and `_`.
	Name string `json:"name"`
	// The ID of the caller's unattached upload: PNG, GIF, WebP or JPEG, up to 512 × 512 pixels and 524,288 bytes.
	File string `json:"file"`
}

type createEmojiResult struct {
	Emoji emojiObject `json:"emoji"`
}

// create adds a custom emoji. It is for server moderators. A server can have 250.
func (s *Service) create(ctx context.Context, c caller.Caller, in createParams) (caller.Continuation, error) {
	if err := checkName(in.Name); err != nil {
		return nil, err
	}
	if err := s.admit(c, "file", in.File); err != nil {
		return nil, err
	}
	return func() (any, error) {
		image, err := s.image(ctx, in.File, c.User.ID)
		if err == nil {
			err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
				return emojidb.Add(ctx, q, c.User.ID, image, in.Name)
			})
		}
		if err != nil {
			return nil, toProtocolError(err)
		}
		created := emojiObject{ID: in.File, Name: in.Name}
		s.changed.Publish(nil, emojiChangedEvent{Emoji: created})
		return createEmojiResult{created}, nil
	}, nil
}

// image returns a user's upload if it is usable as an emoji, without the name that it had on their device.
func (s *Service) image(ctx context.Context, id, owner string) (filedb.File, error) {
	stored, err := s.cfg.Uploads.Get(ctx, id)
	file := stored.File
	extension, accepted := extensions[file.Type]
	switch {
	case err != nil:
		return file, err
	case stored.Owner != owner || stored.Conversation != 0:
		return file, filedb.ErrNotFound
	case !accepted || file.Width == 0:
		return file, wire.Invalid("file is not a PNG, GIF, WebP or JPEG image")
	case file.Size > maxBytes:
		return file, wire.TooLarge("image has %d bytes, the maximum for an emoji is %d", file.Size, maxBytes)
	case max(file.Width, file.Height) > maxSide:
		return file, wire.TooLarge("image has %d × %d pixels, the maximum for an emoji is %d × %d",
			file.Width, file.Height, maxSide, maxSide)
	}
	file.Name = "emoji" + extension
	return file, nil
}

type renameParams struct {
	// The emoji's id.
	Emoji string `json:"emoji"`
	// As in `create_emoji`.
	Name string `json:"name"`
}

type renameEmojiResult struct {
	Emoji emojiObject `json:"emoji"`
	// Its previous name.
	Previous string `json:"previous"`
}

// rename changes a custom emoji's name. It is for server moderators. Messages and reactions keep the previous name.
func (s *Service) rename(ctx context.Context, c caller.Caller, in renameParams) (caller.Continuation, error) {
	if err := checkName(in.Name); err != nil {
		return nil, err
	}
	if err := s.admit(c, "emoji", in.Emoji); err != nil {
		return nil, err
	}
	return func() (any, error) {
		result := renameEmojiResult{Emoji: emojiObject{ID: in.Emoji, Name: in.Name}}
		if err := s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
			result.Previous, err = emojidb.Rename(ctx, q, in.Emoji, in.Name)
			return err
		}); err != nil {
			return nil, toProtocolError(err)
		}
		s.changed.Publish(nil, emojiChangedEvent{Emoji: result.Emoji})
		return result, nil
	}, nil
}

type removeParams struct {
	// The emoji's id.
	Emoji string `json:"emoji"`
}

type removeEmojiResult struct {
	// The name that it had.
	Name string `json:"name"`
}

// remove deletes a custom emoji and its image. It is for server moderators.
func (s *Service) remove(ctx context.Context, c caller.Caller, in removeParams) (caller.Continuation, error) {
	if err := s.admit(c, "emoji", in.Emoji); err != nil {
		return nil, err
	}
	return func() (any, error) {
		name, err := storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (string, error) {
			return emojidb.Remove(ctx, q, in.Emoji)
		})
		if err != nil {
			return nil, toProtocolError(err)
		}
		s.cfg.Uploads.Sweep()
		s.changed.Publish(nil, emojiChangedEvent{Emoji: emojiObject{ID: in.Emoji, Name: name}, Removed: true})
		return removeEmojiResult{name}, nil
	}, nil
}

// admit checks the ID in a param of a change, and charges the change to the rate limit.
func (s *Service) admit(c caller.Caller, param, id string) error {
	if s.cfg.Uploads == nil {
		return wire.Unavailable("file uploads are disabled")
	}
	if err := identity.CheckIdentifier(param, id); err != nil {
		return err
	}
	if wait := s.changes.AdmitAmount(c.Received, c.User.ID, 1); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}

func checkName(name string) error {
	if !validName.MatchString(name) {
		return wire.Invalid("name must have 2 to 32 characters, of a-z, 0-9 and _")
	}
	return nil
}

func toProtocolError(err error) error {
	switch {
	case errors.Is(err, filedb.ErrNotFound):
		return wire.NotFound("upload not found or already attached")
	case errors.Is(err, emojidb.ErrNotFound):
		return wire.NotFound("%s", emojidb.ErrNotFound)
	case errors.Is(err, emojidb.ErrNameTaken):
		return wire.Conflict("%s", emojidb.ErrNameTaken)
	case errors.Is(err, emojidb.ErrTooMany):
		return wire.StorageFull.Error("%s (%d per server)", emojidb.ErrTooMany, emojidb.Max)
	}
	return err
}
