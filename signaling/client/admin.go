package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"time"
)

// AuditLog returns up to 100 entries, newest first. It requires an API key or an owner's token.
func (h HTTP) AuditLog(ctx context.Context, q AuditQuery) ([]AuditEntry, error) {
	var page struct {
		Entries []AuditEntry `json:"entries"`
	}
	err := h.Call(ctx, "audit_log", q, &page)
	return page.Entries, err
}

// BanUser bans a user without an account from the whole server. A duration of 0 means forever.
func (h HTTP) BanUser(ctx context.Context, user, reason string, duration time.Duration) error {
	params := map[string]any{"user": user, "reason": reason}
	if duration != 0 {
		params["ttl"] = duration.Milliseconds()
	}
	return h.Call(ctx, "ban_user", params, nil)
}

// UnbanUser lifts a server-wide ban.
func (h HTTP) UnbanUser(ctx context.Context, user string) error {
	return h.Call(ctx, "unban_user", map[string]any{"user": user}, nil)
}

// EraseUser deletes the data of a user without an account. It requires an API key.
func (h HTTP) EraseUser(ctx context.Context, user string) error {
	return h.Call(ctx, "erase_user", map[string]any{"user": user}, nil)
}

// CreateCall rings the user from and, once they have answered, the user to. It requires an API key.
func (h HTTP) CreateCall(ctx context.Context, from, to, media string) (Call, error) {
	var result struct{ Call Call }
	err := h.Call(ctx, "create_call", object{"from": from, "to": to, "media": media}, &result)
	return result.Call, err
}

// EndCall ends any user's call, or cancels it while it rings. It requires an API key.
func (h HTTP) EndCall(ctx context.Context, id string) (Call, error) {
	var result struct{ Call Call }
	err := h.Call(ctx, "end_call", object{"call": id}, &result)
	return result.Call, err
}

// ExportUser returns the data of a user without an account as JSON or, with files, as a ZIP. It requires an API key.
// The caller closes the result.
func (h HTTP) ExportUser(ctx context.Context, user string, files bool) (io.ReadCloser, error) {
	path := "/v1/users/" + url.PathEscape(user) + "/export"
	if files {
		path += "?files=true"
	}
	response, err := h.Request(ctx, http.MethodGet, path, http.NoBody, http.Header{})
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// Record starts or stops recording a persistent room that the caller moderates.
func (h HTTP) Record(ctx context.Context, room string, recording bool) error {
	return h.Call(ctx, "record", map[string]any{"room": room, "recording": recording}, nil)
}
