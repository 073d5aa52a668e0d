package live

import (
	"context"
	"time"

	"hubbub/cluster/node"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

// requestTimeout limits the wait for the owner node. It outlasts a failover.
const requestTimeout = 10 * time.Second

// request is a command awaiting its outcome.
type request struct {
	command replica.Command
	joining *joining              // of a join
	then    func(replica.Outcome) // sends the response in log order; may be nil
	result  chan error            // of capacity 1
}

// requests holds this node's pending requests for one room. The zero value is empty. Guarded by the room lock.
type requests struct {
	last     uint64
	byNumber map[uint64]*request
}

func (rq *requests) len() int { return len(rq.byNumber) }

func (rq *requests) has(number uint64) bool { return rq.byNumber[number] != nil }

func (rq *requests) add(q *request, from node.Process) {
	if rq.byNumber == nil {
		rq.byNumber = make(map[uint64]*request)
	}
	rq.last++
	q.command.Request, q.command.From, q.result = rq.last, from, make(chan error, 1)
	rq.byNumber[rq.last] = q
}

// take removes and returns a request, or nil.
func (rq *requests) take(number uint64) *request {
	q := rq.byNumber[number]
	delete(rq.byNumber, number)
	return q
}

// reject fails a pending request.
func (rq *requests) reject(number uint64, err error) {
	if q := rq.take(number); q != nil {
		q.result <- err
	}
}

// isJoining reports whether a session has a pending join.
func (rq *requests) isJoining(session string) bool {
	for _, q := range rq.byNumber {
		if q.joining != nil && q.joining.seat.session == session {
			return true
		}
	}
	return false
}

func (rq *requests) isJoiningWithMedia() bool {
	for _, q := range rq.byNumber {
		if q.joining != nil && q.joining.media != nil {
			return true
		}
	}
	return false
}

// request submits a command and waits until it has been applied and delivered locally. prepare builds the request under
// the room lock.
func (r *liveRoom) request(ctx context.Context, prepare func() (*request, error)) error {
	var q *request
	err := errRoomEnded
	r.do(func() {
		if r.ended {
			return
		}
		if q, err = prepare(); err == nil {
			r.post(q)
		}
	})
	if err != nil {
		return err
	}
	select {
	case err := <-q.result: // this node is the owner
		return err
	default:
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	select {
	case err := <-q.result:
		return err
	case <-ctx.Done():
	}
	r.do(func() {
		r.requests.take(q.command.Request)
		r.step(replication.Cancel{Request: q.command.Request})
	})
	select {
	case err := <-q.result:
		return err
	default:
		return errOwnerUnavailable
	}
}

// post submits a request now, or once there is an owner, without waiting for the outcome. The room must be locked.
func (r *liveRoom) post(q *request) {
	r.requests.add(q, r.rooms.self)
	completed := false
	defer func() {
		if !completed {
			r.requests.take(q.command.Request)
		}
	}()
	r.step(replication.Submit{Command: &q.command})
	completed = true
}

// postFor submits a command for a local participant.
func (r *liveRoom) postFor(participant, session string, kind replica.Kind) {
	r.post(&request{command: replica.Command{Kind: kind, Participant: participant, Session: session}})
}
