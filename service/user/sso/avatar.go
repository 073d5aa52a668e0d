package sso

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/quota"
	"hubbub/internal/redact"
	"hubbub/internal/safehttp"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/avatars"
)

// avatarFetchTimeout limits the download of an avatar.
const avatarFetchTimeout = 10 * time.Second

// syncAvatar imports the provider's picture, unless the user has replaced or removed the avatar locally.
func (s *Service) syncAvatar(
	ctx context.Context, quotaKey quota.Key, a accountdb.Account, by accountdb.Identity, address string,
) {
	if address == "" || address == by.Picture || a.Avatar != by.PictureID {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, accounts.RequestTimeout)
	defer cancel()
	avatar, err := s.downloadAvatar(ctx, quotaKey, address)
	if err == nil {
		by.Picture, by.PictureID = address, identity.NewID()
		err = s.store.SetAvatar(ctx, a.User, by.PictureID, &avatar)
	}
	if err == nil {
		err = s.store.TouchIdentity(ctx, by)
	}
	if err != nil {
		s.cfg.Log.Info("failed to import the provider's avatar", "user", a.User, "err", redact.Error(err))
		return
	}
	s.cfg.Accounts.Publish(ctx, accounts.Event{User: a.User})
}

func (s *Service) downloadAvatar(
	ctx context.Context, quotaKey quota.Key, address string,
) (avatar accountdb.Avatar, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return avatar, err
	}
	resp, err := s.avatarClient.Do(request)
	if err != nil {
		return avatar, err
	}
	defer resp.Body.Close() //nolint:errcheck // it was read
	if resp.StatusCode != http.StatusOK {
		return avatar, fmt.Errorf("%s responded with %s", redact.URL(address), resp.Status)
	}
	file, err := io.ReadAll(resp.Body)
	if err != nil {
		return avatar, err
	}
	done, ok := s.cfg.ImageQueue.Acquire(ctx, quotaKey)
	if !ok {
		return avatar, errors.New("image processing queue is full")
	}
	defer done()
	return avatars.Make(file)
}

// newAvatarClient returns the client for picture claims. Users may control those URLs, so it has SSRF protection, with
// an exception for the provider itself.
func newAvatarClient(issuer string, allowed safehttp.Hosts) *http.Client {
	if u, err := url.Parse(issuer); err == nil {
		port := u.Port()
		if port == "" {
			port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
		}
		allowed = append(slices.Clone(allowed), net.JoinHostPort(u.Hostname(), port))
	}
	return safehttp.NewClient(
		safehttp.Options{Timeout: avatarFetchTimeout, MaxBytes: avatars.MaxBytes, MaxRedirects: 3, Allowed: allowed},
	)
}
