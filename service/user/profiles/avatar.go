package profiles

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
	"hubbub/service/user/accounts/avatars"
)

// avatarCost is how many requests an upload counts as: it can take a second of CPU time.
const avatarCost = 5

type pictureResult struct {
	// The avatar's path on the server.
	Picture string `json:"picture"`
}

// putAvatar sets the account's avatar from a PNG, JPEG, GIF or WebP of up to 2 MiB.
func (s *Service) putAvatar(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.Caller(ctx)
	if err != nil {
		return 0, nil, err
	}
	if err := r.Charge(avatarCost); err != nil {
		return 0, nil, err
	}
	file, err := r.ReadBody(avatars.MaxBytes)
	if err != nil {
		return 0, nil, err
	}
	done, ok := s.cfg.ImageQueue.Acquire(ctx, r.QuotaKey)
	if !ok {
		return 0, nil, wire.Unavailable("image processing queue is full")
	}
	avatar, err := func() (accountdb.Avatar, error) {
		defer done()
		return avatars.Make(file)
	}()
	if err != nil {
		return 0, nil, err
	}
	id := identity.NewID()
	if err := s.store.SetAvatar(ctx, who.User.ID, id, &avatar); err != nil {
		return 0, nil, err
	}
	s.cfg.Accounts.Publish(ctx, accounts.Event{User: who.User.ID})
	return http.StatusOK, pictureResult{accountwire.AvatarPath + id}, nil
}

// deleteAvatar removes the account's avatar.
func (s *Service) deleteAvatar(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.Caller(ctx)
	if err != nil {
		return 0, nil, err
	}
	if err := s.store.SetAvatar(ctx, who.User.ID, "", nil); err != nil {
		return 0, nil, err
	}
	s.cfg.Accounts.Publish(ctx, accounts.Event{User: who.User.ID})
	return http.StatusOK, struct{}{}, nil
}

// serveAvatar serves an avatar without authentication. The content at a path never changes.
func (s *Service) serveAvatar(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), accounts.DBTimeout)
	defer cancel()
	avatar, err := s.store.Avatar(ctx, r.PathValue("id"))
	if errors.Is(err, accountdb.ErrNotFound) {
		err = wire.NotFound("avatar not found")
	}
	if err = s.cfg.Accounts.ProtocolError(err); err != nil {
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
