package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
)

// Door returns the pre-join info of a room that the caller may join. The room's actual name may differ in case or
// character width.
func (h HTTP) Door(ctx context.Context, room string) (view OutsideView, err error) {
	err = h.Do(ctx, http.MethodGet, "/v1/door?room="+url.QueryEscape(room), "", nil, &view)
	return view, err
}

// InspectRoom returns a room's participants and their connection quality; "" is the current room. It requires a host or
// admin.
func (c *Client) InspectRoom(ctx context.Context, room string) (Interior, error) {
	return invoke[Interior](ctx, c, "inspect_room", inRoom(room))
}

// CloseRoom removes everyone else from a room; "" is the current room. It requires a host or admin.
func (c *Client) CloseRoom(ctx context.Context, room string) error {
	return c.Call(ctx, "close_room", inRoom(room), nil)
}

func inRoom(room string) object {
	if room == "" {
		return object{}
	}
	return object{"room": room}
}

// Call calls a method over HTTP, authenticated by Key or Token. result may be nil. An error response is returned as an
// [*Error].
func (h HTTP) Call(ctx context.Context, method string, params, result any) error {
	var reply struct {
		Result json.RawMessage `json:"result"`
		Error  *Error          `json:"error"`
	}
	call := object{"jsonrpc": "2.0", "id": 1, "method": method}
	if params != nil {
		call["params"] = params
	}
	err := h.Post(ctx, "/v1/rpc", call, &reply)
	switch {
	case err != nil:
		return err
	case reply.Error != nil:
		return reply.Error
	case result == nil:
		return nil
	}
	if err := json.Unmarshal(reply.Result, result); err != nil {
		return fmt.Errorf("decoding the result of %s: %w", method, err)
	}
	return nil
}

// Lobby lists the occupied persistent rooms that the caller may join.
func (h HTTP) Lobby(ctx context.Context) ([]OutsideView, error) {
	var r struct {
		Rooms []OutsideView `json:"rooms"`
	}
	err := h.Do(ctx, http.MethodGet, "/v1/rooms", "", nil, &r)
	return r.Rooms, err
}
