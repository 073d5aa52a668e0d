package phone

import (
	"cmp"
	"context"
	"encoding/json"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

var errDisabled = wire.NotFound("phone calls are not set up on this server")

// Disabled stands in for the service on a node without an Agent. Its methods fail with "not found", except that a
// caller without access to the room is refused as usual. It still delivers the notifications about calls that other
// nodes place. It uses only cfg.Hub, cfg.Catalog and cfg.IsOpen. Call it before the node joins the cluster.
func Disabled(cfg Config) module.Module {
	subscribe(cfg.Hub)
	return refusing(&cfg)
}

func refusing(cfg *Config) module.Module {
	checkAccess := func(c caller.Caller, name string) error {
		_, err := cfg.authorize(c, name)
		return err
	}
	refusals := map[string]handler{
		"dial_in": refuseAfter(
			func(c caller.Caller, in dialInParams) error { return checkAccess(c, in.Room) },
		),
		"set_dial_in": refuseAfter(
			func(c caller.Caller, in setDialInParams) error { return checkAccess(c, in.Room) },
		),
		"call_phone": refuseAfter(
			func(c caller.Caller, in callPhoneParams) error { return checkAccess(c, in.Room) },
		),
		"cancel_phone_call": refuseAfter(func(caller.Caller, cancelPhoneCallParams) error { return nil }),
	}
	m := module.Refuse(new(Service).Module(), errDisabled)
	for i, method := range m.Methods {
		if begin, found := refusals[method.Name]; found {
			m.Methods[i].Begin = begin
		}
	}
	return m
}

type handler = func(context.Context, caller.Caller, json.RawMessage) (caller.Continuation, error)

// refuseAfter returns a handler that fails with errDisabled once the params are valid and pass check.
func refuseAfter[P any](check func(caller.Caller, P) error) handler {
	read := wire.ReaderOf[P]()
	return func(_ context.Context, c caller.Caller, params json.RawMessage) (caller.Continuation, error) {
		in, err := read(params)
		if err != nil {
			return nil, err
		}
		return nil, cmp.Or(check(c, in), error(errDisabled))
	}
}
