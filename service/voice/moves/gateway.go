package moves

import (
	"context"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
)

// Gateway is a participant without a client, such as a phone caller, whom the server moves itself.
type Gateway struct {
	identity.Identity

	// Move starts the move. It must not block.
	Move func(to string) error
}

// moveGateways moves the local gateways that a move applies to.
func (m *Moves) moveGateways(ctx context.Context, req moveRequest) (outcomes []outcome) {
	if m.cfg.Gateways == nil {
		return nil
	}
	for _, g := range m.cfg.Gateways(req.From) {
		if !req.appliesTo(g.User.ID) {
			continue
		}
		result := outcome{User: g.User}
		if err := m.moveGateway(ctx, req, g); err != nil {
			result.Refused = objects.ErrorOf(err)
		}
		outcomes = append(outcomes, result)
	}
	return outcomes
}

func (m *Moves) moveGateway(ctx context.Context, req moveRequest, g Gateway) error {
	if !req.Invites {
		return wire.Forbidden("only a host of the destination can move a phone caller")
	}
	g.Grants.Room = req.To
	if err := m.cfg.Admit(ctx, g.Identity, netip.Prefix{}, req.To); err != nil {
		return err
	}
	return g.Move(req.To)
}
