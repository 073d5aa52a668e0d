package signaling

import (
	"context"
	"encoding/json"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
)

// hooks are those of all modules, in order. Each method calls the [module.Hooks] field of its name.
type hooks []*module.Hooks

// each calls the hook that pick selects, of all modules that have it.
func (all hooks) each(c *online.Client, pick func(*module.Hooks) func(*online.Client)) {
	for _, h := range all {
		if f := pick(h); f != nil {
			f(c)
		}
	}
}

func (all hooks) opened(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.Opened })
}

func (all hooks) closed(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.Closed })
}

func (all hooks) disconnected(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.Disconnected })
}

func (all hooks) ended(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.Ended })
}

func (all hooks) grantsChanged(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.GrantsChanged })
}

func (all hooks) leaving(c *online.Client) {
	all.each(c, func(h *module.Hooks) func(*online.Client) { return h.Leaving })
}

func (all hooks) connecting(ctx context.Context, c *online.Client) {
	for _, h := range all {
		if h.Connecting != nil {
			h.Connecting(ctx, c)
		}
	}
}

func (all hooks) joined(ctx context.Context, c *online.Client, room string, resumed bool) {
	for _, h := range all {
		if h.Joined != nil {
			h.Joined(ctx, c, room, resumed)
		}
	}
}

func (all hooks) displaced(c *online.Client, to string) {
	for _, h := range all {
		if h.Displaced != nil {
			h.Displaced(c, to)
		}
	}
}

// request stops at the first error.
func (all hooks) request(by caller.Caller, method string, params json.RawMessage) (succeeded []func(any), _ error) {
	for _, h := range all {
		if h.Request == nil {
			continue
		}
		f, err := h.Request(by, method, params)
		if err != nil {
			return nil, err
		}
		if f != nil {
			succeeded = append(succeeded, f)
		}
	}
	return succeeded, nil
}
