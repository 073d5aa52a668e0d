package accounts

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/imaging"

	"hubbub/service/user/accounts/accountdb"
)

const (
	maxAvatarBytes = 2 << 20 // bytes
	// maxPixels allows a 12-megapixel photo, which takes up to 150 MB to decode.
	maxPixels  = 4096 * 3072
	avatarSize = 256
	// avatarCost is how many requests an upload counts as: it can take a second of CPU time.
	avatarCost = 5
)

type pictureResult struct {
	// The avatar's path on the server.
	Picture string `json:"picture"`
}

// putAvatar sets the account's avatar from a PNG, JPEG, GIF or WebP of up to 2 MiB.
func (p *Service) putAvatar(ctx context.Context, r *request) (int, any, error) {
	who, err := p.caller(ctx, r)
	if err != nil {
		return 0, nil, err
	}
	if wait := p.requests.AdmitAmount(time.Now(), r.quotaKey.Network, avatarCost); wait > 0 {
		return 0, nil, wire.RateLimited(wait)
	}
	file, err := readBody(r, maxAvatarBytes)
	if err != nil {
		return 0, nil, err
	}
	done, ok := p.cfg.ImageQueue.Acquire(ctx, r.quotaKey)
	if !ok {
		return 0, nil, wire.Unavailable("image processing queue is full")
	}
	avatar, err := func() (accountdb.Avatar, error) {
		defer done()
		return makeAvatar(file)
	}()
	if err != nil {
		return 0, nil, err
	}
	id := identity.NewID()
	if err := p.store.SetAvatar(ctx, who.User.ID, id, &avatar); err != nil {
		return 0, nil, err
	}
	p.publish(ctx, accountEvent{User: who.User.ID})
	return http.StatusOK, pictureResult{avatarPath + id}, nil
}

// deleteAvatar removes the account's avatar.
func (p *Service) deleteAvatar(ctx context.Context, r *request) (int, any, error) {
	who, err := p.caller(ctx, r)
	if err != nil {
		return 0, nil, err
	}
	if err := p.store.SetAvatar(ctx, who.User.ID, "", nil); err != nil {
		return 0, nil, err
	}
	p.publish(ctx, accountEvent{User: who.User.ID})
	return http.StatusOK, struct{}{}, nil
}

// serveAvatar serves an avatar without authentication. The content at a path never changes.
func (p *Service) serveAvatar(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), dbTimeout)
	defer cancel()
	if wait := p.views.Admit(time.Now(), p.cfg.Network(r)); wait > 0 {
		wire.WriteError(w, wire.RateLimited(wait))
		return
	}
	avatar, err := p.store.Avatar(ctx, r.PathValue("id"))
	if errors.Is(err, accountdb.ErrNotFound) {
		err = wire.NotFound("avatar not found")
	}
	if err = p.toProtocolError(err); err != nil {
		w.Header().Set("Cache-Control", "no-store")
		wire.WriteError(w, err)
		return
	}
	h := w.Header()
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	h.Set("Content-Type", avatar.Type)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(avatar.Content))
}

// makeAvatar crops and scales an image to a small square, dropping metadata such as location.
func makeAvatar(file []byte) (accountdb.Avatar, error) {
	info, err := imaging.Strip(io.Discard, bytes.NewReader(file))
	switch {
	case errors.Is(err, imaging.ErrTooLarge) || err == nil && info.Width*info.Height > maxPixels:
		return accountdb.Avatar{}, wire.TooLarge("image has %d × %d pixels, the maximum is %d", info.Width, info.Height, maxPixels)
	case err != nil:
		return accountdb.Avatar{}, wire.Invalid("%s", err)
	}
	small, err := imaging.Resize(bytes.NewReader(file), info, imaging.Square(avatarSize))
	if errors.Is(err, imaging.ErrUnreadable) || errors.Is(err, imaging.ErrUnsupported) {
		return accountdb.Avatar{}, wire.Invalid("%s", err)
	}
	return accountdb.Avatar{Type: small.Type, Content: small.Content}, err
}
