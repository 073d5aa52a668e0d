package live

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

// kindExternal is the RPC that submits an external command to the owner node.
const kindExternal = "act"

// ownerRetryInterval is the delay between attempts to reach the owner during a failover.
const ownerRetryInterval = 100 * time.Millisecond

// ErrEmptyRoom means that the room has no participants.
var ErrEmptyRoom = errors.New("room is empty")

// errNotOwner means that the node cannot run an external command because it does not own the room.
var errNotOwner = errors.New("another node owns the room")

// externalCommand is a command from a non-participant. It is sent between nodes as JSON.
type externalCommand struct {
	Room    string          `json:"room"`
	Command replica.Command `json:"command"` // Moderate, Announce, Record or StopRecording
	// User is the moderation target, unless the command names a participant.
	User string `json:"user,omitempty"`
}

// externalResult is the moderated participant or the posted message.
type externalResult struct {
	Target  Person       `json:"about,omitzero"`
	Time    int64        `json:"time,omitempty"` // Unix milliseconds
	Message room.Message `json:"message,omitzero"`
	Unsaved bool         `json:"unsaved,omitempty"`
}

// externalResponse is the response to kindExternal. At most one field is set.
type externalResponse struct {
	Effect  *externalResult `json:"effect,omitempty"`
	Empty   bool            `json:"nobody,omitempty"`  // the room is empty
	Refused json.RawMessage `json:"refused,omitempty"` // from Encoder.EncodeError
}

// Moderate performs a moderation request from outside the room. The target is either user or the participant named in
// o. The results are those of [Seat.Moderate]. It returns ErrEmptyRoom if the room is empty.
func (rs *Rooms) Moderate(
	ctx context.Context, name, user string, o room.ModerationRequest,
) (Person, Receipt, error) {
	o.By, o.Admin = "", true
	result, err := rs.execute(ctx,
		externalCommand{Room: name, User: user, Command: replica.Command{Kind: replica.Moderate, Moderation: &o}})
	return result.Target, Receipt{time.UnixMilli(result.Time), result.Unsaved}, err
}

// Announce broadcasts a message from a user who is not in the room. A repeated nonce returns the original message. It
// returns ErrEmptyRoom if the room is empty.
func (rs *Rooms) Announce(
	ctx context.Context, name string, from room.JoinRequest, text, nonce string, automatic bool,
) (Posted, error) {
	result, err := rs.execute(ctx, externalCommand{Room: name, Command: replica.Command{
		Kind:      replica.Announce,
		Join:      &replica.JoinParams{Request: from},
		Text:      text,
		Nonce:     nonce,
		Automatic: automatic,
	}})
	return Posted{result.Message, result.Unsaved}, err
}

// SetRecording starts or stops a recording from outside the room. It returns ErrEmptyRoom if the room is empty.
func (rs *Rooms) SetRecording(ctx context.Context, name string, r room.Recording, start bool) error {
	command := replica.Command{Kind: replica.StopRecording, Recording: &r}
	if start {
		command.Kind = replica.Record
	}
	_, err := rs.execute(ctx, externalCommand{Room: name, Command: command})
	return err
}

// execute runs a command on the owner node, retrying during a failover.
func (rs *Rooms) execute(ctx context.Context, a externalCommand) (externalResult, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for {
		result, err := rs.executeOnOwner(ctx, a)
		if !errors.Is(err, errNotOwner) {
			return result, err
		}
		select {
		case <-time.After(ownerRetryInterval):
		case <-ctx.Done():
			return externalResult{}, errOwnerUnavailable
		}
	}
}

func (rs *Rooms) executeOnOwner(ctx context.Context, a externalCommand) (externalResult, error) {
	here := rs.find(a.Room)
	if here != nil && here.isOwn() {
		return here.executeExternal(ctx, a)
	}
	if rs.nodes.IsStandalone() {
		return externalResult{}, ErrEmptyRoom
	}
	claim, known := rs.nodes.Directory.Known(a.Room)
	if !known || claim.Owner == rs.self {
		if here != nil {
			here.do(func() { here.step(replication.Invited{Wake: true}) }) // it may be the standby
		} else if _, held := rs.findOrphan(a.Room, true); !held {
			return externalResult{}, ErrEmptyRoom
		}
		return externalResult{}, errNotOwner
	}
	resp, err := rpc.Call[externalResponse](ctx, rs.nodes, claim.Owner, kindExternal, a)
	switch {
	case err != nil:
		return externalResult{}, errNotOwner
	case resp.Empty:
		return externalResult{}, ErrEmptyRoom
	case resp.Refused != nil:
		return externalResult{}, RefusedError(resp.Refused)
	case resp.Effect == nil:
		return externalResult{}, errNotOwner
	}
	return *resp.Effect, nil
}

func (rs *Rooms) serveExternal(ctx context.Context, _ node.Process, a externalCommand) (externalResponse, error) {
	r := rs.find(a.Room)
	if r == nil || !r.isOwn() {
		return externalResponse{}, nil
	}
	switch result, err := r.executeExternal(ctx, a); {
	case errors.Is(err, errNotOwner):
		return externalResponse{}, nil
	case errors.Is(err, ErrEmptyRoom):
		return externalResponse{Empty: true}, nil
	case err != nil:
		return externalResponse{Refused: rs.cfg.Encoder.EncodeError(err)}, nil
	default:
		return externalResponse{Effect: &result}, nil
	}
}

// executeExternal runs a command in a room that this node owns.
func (r *liveRoom) executeExternal(ctx context.Context, a externalCommand) (result externalResult, err error) {
	err = r.request(ctx, func() (*request, error) {
		latest := r.core().Latest()
		if latest == nil {
			return nil, errNotOwner
		}
		c := a.Command
		people := latest.Room().First(1)
		switch {
		case len(people) == 0 && c.Kind != replica.StopRecording:
			return nil, ErrEmptyRoom
		case c.Kind == replica.Moderate && c.Moderation != nil:
			order := *c.Moderation
			if target, here := latest.Room().ByUser(a.User); here && a.User != "" {
				order.Target = target.ID
			}
			// A replica accepts moderation commands only from a session in the room. Any session will do.
			seat, _ := latest.Seat(people[0].ID)
			c.Moderation, c.Participant, c.Session = &order, people[0].ID, seat.Session
		case c.Kind != replica.Announce && c.Kind != replica.Record && c.Kind != replica.StopRecording:
			return nil, room.ErrInvalid
		}
		return &request{command: c, then: func(o replica.Outcome) {
			result = externalResult{moderationTarget(o), o.Entry.Time, postedOf(o).Message, o.Unsaved}
		}}, nil
	})
	if errors.Is(err, errRoomEnded) {
		return result, ErrEmptyRoom
	}
	if errors.Is(err, replica.ErrNotSeated) { // that participant left during a failover
		return result, errNotOwner
	}
	return result, err
}
