package groupcall

import (
	"context"
	"net/http"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

// Module returns the list of running calls, and follows joins.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Whispers and calls",
		Methods:       []caller.Method{caller.Serve[listResult]("group_calls", policy.Read, s.list, wire.UsesDatabase)},
		Notifications: []wire.NotificationSpec{noticeCall.Spec()},
		Hooks: module.Hooks{Joined: func(_ context.Context, who *online.Client, name string, _ bool) {
			if id, isOfGroupChat := room.GroupChatOf(name); isOfGroupChat {
				//nolint:contextcheck // it must not delay the session's next request, or end with it
				s.later(id, "record a join of a group call", func(ctx context.Context) error {
					return s.joined(ctx, who, id)
				})
			}
		}},
	}
}

// listResult is a GroupCallList of the protocol: the calls that are running in the user's group chats.
type listResult struct {
	Calls []callObject `json:"calls"`
}

// list returns the calls that are running in the caller's group chats.
func (s *Service) list(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return func() (any, error) {
		ids, err := s.cfg.Chats.GroupChatsOf(ctx, c.User.ID)
		if err != nil {
			return nil, err
		}
		names := make([]string, len(ids))
		for i, id := range ids {
			names[i] = room.OfGroupChat(id)
		}
		result := listResult{Calls: []callObject{}}
		for _, name := range s.cfg.Rooms.Occupied(ctx, names) {
			id, _ := room.GroupChatOf(name)
			call, err := describe(ctx, s.cfg.Rooms, id)
			if err != nil {
				return nil, err
			}
			if len(call.People) > 0 {
				result.Calls = append(result.Calls, call)
			}
		}
		return result, nil
	}, nil
}

func isNotFound(err error) bool {
	return err != nil && objects.ErrorOf(err).Code == http.StatusNotFound
}
