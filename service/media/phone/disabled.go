package phone

import (
	"hubbub/api/module"
	"hubbub/api/wire"
)

var errDisabled = wire.NotFound("phone calls are not set up on this server")

// Disabled stands in for the service on a node without an Agent. Its methods fail with "not found", except that a
// caller without access to the room is refused as usual. It still delivers the notifications about calls that other
// nodes place. It uses only cfg.Hub, cfg.IsOpen and cfg.Records. Call it before the node joins the cluster.
func Disabled(cfg Config) module.Module {
	subscribe(cfg.Hub)
	return refusing(cfg)
}

func refusing(cfg Config) module.Module {
	m := (&Service{cfg: cfg}).Module()
	return module.Module{Topic: m.Topic, Methods: m.Methods, Notifications: m.Notifications, UserData: m.UserData}
}
