package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"hubbub/cluster/link"
	"hubbub/room/replication"
)

// kindRoom is the kind of the streams from followers to owners.
const kindRoom = "room"

// attachTimeout limits opening a stream to the owner node.
const attachTimeout = 2 * time.Second

var errPanicked = errors.New("panic while handling a frame from another node")

// roomFrame is a frame on the stream between a follower and the owner node: one of the core's, or one about media.
type roomFrame struct {
	replication.Frame

	Route   *uint32  `json:"route,omitempty"` // the owner's media route
	Caption *Caption `json:"caption,omitempty"`
}

func readFrame[F any](s *link.Stream) (f F, err error) {
	b, err := s.ReadFrame()
	if err != nil {
		return f, err
	}
	if err := json.Unmarshal(b, &f); err != nil {
		return f, fmt.Errorf("decode room frame: %w", err)
	}
	return f, nil
}

// writeFrame sends a frame without blocking. A stream that cannot take it is closed, which its reader notices.
func writeFrame(f any, streams ...*link.Stream) {
	if len(streams) == 0 {
		return
	}
	b, err := json.Marshal(f)
	for _, s := range streams {
		if s != nil && (err != nil || s.WriteFrame(b) != nil) {
			s.Close()
		}
	}
}

func (r *liveRoom) write(to replication.Stream, f roomFrame) {
	writeFrame(f, r.replication.streams[to])
}

// ServeStream implements cluster.Rooms.
func (rs *Rooms) ServeStream(_ context.Context, stream *link.Stream) {
	switch stream.Kind() {
	case kindRoom:
		rs.serveFollower(stream)
	case kindRemnant:
		rs.serveRemnant(stream)
	}
}

// serveFollower serves a follower's stream until it ends. It opens the room if the claim was granted to this node on the
// follower's behalf.
func (rs *Rooms) serveFollower(stream *link.Stream) {
	first, err := readFrame[roomFrame](stream)
	if err != nil || first.Hello == nil {
		return
	}
	if claim, known := rs.nodes.Directory.Known(first.Hello.Room); known && claim.Owner == rs.self {
		r, err := rs.open(first.Hello.Room, openingNode(stream.Peer()))
		if err == nil && r.serve(stream, func() {}, func(id replication.Stream) replication.Input {
			return replication.Accepted{Stream: id, Peer: stream.Peer(), Hello: *first.Hello}
		}) {
			return
		}
	}
	writeFrame(replication.Frame{Refused: "this node does not own the room"}, stream)
}

// dial opens a stream to the owner node and serves it until it ends. It calls answered at the first frame.
func (r *liveRoom) dial(o replication.Open, answered func()) {
	rs := r.rooms
	ctx, cancel := context.WithTimeout(rs.ctx, attachTimeout)
	stream, err := rs.nodes.Links.Open(ctx, o.Owner, kindRoom)
	cancel()
	if err != nil {
		rs.log.Debug("failed to reach owner node", "room", r.name, "owner", o.Owner.Name, "err", err)
		r.complete(replication.Opened{Attempt: o.Attempt})
		return
	}
	defer stream.Close()
	defer context.AfterFunc(rs.ctx, stream.Close)()
	r.serve(stream, answered, func(id replication.Stream) replication.Input {
		return replication.Opened{Attempt: o.Attempt, Stream: id}
	})
}

// serve passes a stream's frames to the core until it ends, and calls received for each. It returns false if the room
// had ended.
func (r *liveRoom) serve(
	stream *link.Stream, received func(), begin func(replication.Stream) replication.Input,
) (served bool) {
	id := replication.Stream(r.rooms.routes.next())
	defer r.do(func() {
		delete(r.replication.streams, id)
		r.step(replication.Closed{Stream: id})
	})
	r.do(func() {
		if served = !r.ended; served {
			r.replication.streams[id] = stream
			r.step(begin(id))
		}
	})
	for served {
		frame, err := readFrame[roomFrame](stream)
		if err != nil {
			break
		}
		received()
		if !r.rooms.cfg.Guard.Run(func() { r.do(func() { r.receive(id, frame) }) }) && frame.Command != nil {
			refusal := replication.Reject{
				Request: frame.Command.Request,
				Error:   r.rooms.cfg.Encoder.EncodeError(errPanicked),
			}
			writeFrame(replication.Frame{Reject: &refusal}, stream)
		}
	}
	return served
}

func (r *liveRoom) receive(id replication.Stream, frame roomFrame) {
	switch stream := r.replication.streams[id]; {
	case stream == nil || r.ended:
	case frame.Route != nil:
		r.relays.openToOwner(stream.Peer(), uint32(id), *frame.Route)
	case frame.Caption != nil:
		r.features.received(frame, stream.Peer())
	default:
		r.step(replication.Received{Stream: id, Frame: frame.Frame})
	}
}
