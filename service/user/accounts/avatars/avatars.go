// Package avatars turns untrusted images into avatars.
package avatars

import (
	"bytes"
	"errors"
	"io"

	"hubbub/api/wire"
	"hubbub/internal/imaging"
	"hubbub/service/user/accounts/accountdb"
)

const (
	// MaxBytes limits the size of an image.
	MaxBytes = 2 << 20
	// maxPixels allows a 12-megapixel photo, which takes up to 150 MB to decode.
	maxPixels  = 4096 * 3072
	avatarSize = 256
)

// Make crops and scales an image to a small square, dropping metadata such as location.
func Make(file []byte) (accountdb.Avatar, error) {
	info, err := imaging.Strip(io.Discard, bytes.NewReader(file))
	switch {
	case errors.Is(err, imaging.ErrTooLarge) || err == nil && info.Width*info.Height > maxPixels:
		return accountdb.Avatar{}, wire.TooLarge("image has %d × %d pixels, the maximum is %d", info.Width, info.Height,
			maxPixels)
	case err != nil:
		return accountdb.Avatar{}, wire.Invalid("%s", err)
	}
	small, err := imaging.Resize(bytes.NewReader(file), info, imaging.Square(avatarSize))
	if errors.Is(err, imaging.ErrUnreadable) || errors.Is(err, imaging.ErrUnsupported) {
		return accountdb.Avatar{}, wire.Invalid("%s", err)
	}
	return accountdb.Avatar{Type: small.Type, Content: small.Content}, err
}
