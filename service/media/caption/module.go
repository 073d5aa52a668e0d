package caption

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the methods of captions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Captions",
		Methods: []caller.Method{
			caller.Serve[struct{}]("captions", s.captions, wire.NeedsConnection),
			caller.Serve[struct{}]("send_caption", s.sendCaption, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{noticeCaption.Spec(), noticeProblem.Spec()},
	}
}
