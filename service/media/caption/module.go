package caption

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of captions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Captions",
		Methods: []caller.Method{
			caller.Serve[struct{}]("captions", policy.ReadCaptions, s.captions, wire.NeedsConnection),
			caller.Serve[struct{}]("send_caption", policy.SendCaptions, s.sendCaption, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{
			noticePending.Spec(), noticeCaption.Spec(), noticeGap.Spec(), noticeCanceled.Spec(), noticeProblem.Spec(),
		},
	}
}
