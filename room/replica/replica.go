package replica

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"hubbub/room"
)

var (
	// ErrNotSeated means that the command's session does not hold the participant's seat.
	ErrNotSeated = errors.New("not in the room")
	// ErrMediaElsewhere means that a session cannot resume media that is on another node.
	ErrMediaElsewhere = errors.New("participant's media is on another node")
	// ErrSuperseded means that a newer session has already resumed the participant.
	ErrSuperseded = errors.New("a later connection has resumed the participant")
	// ErrOutOfOrder means that the replica has missed entries or diverged.
	ErrOutOfOrder = errors.New("log entry out of order")
)

// Config is replicated with the room, so a new owner keeps the original configuration.
type Config struct {
	Limit   int           `json:"limit"` // participants; 0: unlimited
	Grace   time.Duration `json:"grace"`
	History int           `json:"history"` // messages
	// HistoryBytes is as in room.Config.
	HistoryBytes int  `json:"historyBytes,omitempty"`
	Guests       bool `json:"guests"`            // see room.Config
	Quality      int  `json:"quality,omitempty"` // see room.Config
	// Standalone means that the room has no other replica, so it keeps no Stamps.
	Standalone bool `json:"-"`
}

// Replica is one node's copy of a room: the model, the seats and the tail of the log.
//
// Only the owner node orders commands, with [Replica.Sequence]. Followers [Replica.Apply] the resulting entries. An
// entry carries its timestamp and random seed, so all replicas get the same roster, versions, sequence numbers and IDs.
// Replicas that have diverged are joined by [Merge].
//
// A Replica is not safe for concurrent use.
type Replica struct {
	cfg      Config
	model    *room.Room
	seats    map[string]Seat   // by participant
	sessions map[string]string // participant by session
	position Position
	stamps   Stamps
	log      ring
	ids      idSource
}

// New creates an empty room.
func New(name string, now time.Time, cfg Config) *Replica {
	r := empty(cfg)
	r.model = room.New(name, time.UnixMilli(now.UnixMilli()), r.modelConfig())
	return r
}

func empty(cfg Config) *Replica {
	return &Replica{cfg: cfg, seats: make(map[string]Seat), sessions: make(map[string]string)}
}

func (r *Replica) modelConfig() room.Config {
	return room.Config{
		Limit:        r.cfg.Limit,
		Grace:        r.cfg.Grace,
		History:      r.cfg.History,
		HistoryBytes: r.cfg.HistoryBytes,
		Guests:       r.cfg.Guests,
		Quality:      r.cfg.Quality,
		NewID:        r.ids.newID,
		NewCSRC:      r.ids.newCSRC,
	}
}

// Settings returns the room's present settings.
func (r *Replica) Settings() Settings { return Settings{Limit: r.cfg.Limit, Guests: r.cfg.Guests} }

// QualityLimit returns the present Config.Quality.
func (r *Replica) QualityLimit() int { return r.cfg.Quality }

// Room returns the model. Do not modify it.
func (r *Replica) Room() *room.Room { return r.model }

// Position returns how much of the log this replica has applied.
func (r *Replica) Position() Position { return r.position }

// Size returns the size of the retained messages and log in bytes.
func (r *Replica) Size() int { return r.model.HistorySize() + r.log.bytes }

// Seat returns the seat of a participant: the node and the session by which they are connected.
func (r *Replica) Seat(participant string) (Seat, bool) {
	seat, ok := r.seats[participant]
	return seat, ok
}

// Seats returns all seats, by participant. Do not modify the map. It is valid until the next
// command.
func (r *Replica) Seats() map[string]Seat { return r.seats }

// BySession returns the participant whose seat a session holds.
func (r *Replica) BySession(session string) (room.Participant, bool) {
	id, ok := r.sessions[session]
	if !ok {
		return room.Participant{}, false
	}
	return r.model.Participant(id)
}

// Sequence applies a command and appends it to the log. Only the owner may call it, with its boot ID as writer and a
// fresh random seed. On error nothing changes.
func (r *Replica) Sequence(epoch uint64, writer string, now time.Time, seed [32]byte, c Command) (Outcome, error) {
	if c.Kind == Join && r.isSuperseded(&c) {
		return Outcome{}, ErrSuperseded
	}
	if b := c.Broadcast; b != nil && b.AddKey != nil && r.stamps.Room[revokedPrefix+b.AddKey.Secret] > 0 {
		c.Broadcast = nil // it was resubmitted after an earlier owner had applied it
	}
	if c.Kind == Moderate {
		now = r.model.NextDecisionTime(time.UnixMilli(now.UnixMilli()))
	}
	e := Entry{
		Position: Position{Epoch: epoch, Index: r.position.Index + 1, Writer: writer},
		Time:     now.UnixMilli(), Command: c,
	}
	e.SkipsTimedOut = r.model.HasTimedOut() || c.Join != nil && c.Join.Request.Restriction == room.InTimeout
	if c.Kind.NeedsSeed() {
		copy(seed[:], c.Seed)
		e.Seed, e.Command.Seed = seed[:], nil
	}
	return r.run(e)
}

// Apply applies an entry of the owner's log. It returns ErrOutOfOrder unless the entry is the next one. After any other
// error the replica has diverged and must be replaced.
func (r *Replica) Apply(e Entry) (Outcome, error) {
	if e.Index != r.position.Index+1 || e.Epoch < r.position.Epoch {
		return Outcome{}, fmt.Errorf("apply entry %d of epoch %d after %d of %d: %w",
			e.Index, e.Epoch, r.position.Index, r.position.Epoch, ErrOutOfOrder)
	}
	return r.run(e)
}

func (r *Replica) run(e Entry) (Outcome, error) {
	declared, known := kinds[e.Command.Kind]
	if !known {
		return Outcome{}, fmt.Errorf("command %q: %w", e.Command.Kind, room.ErrInvalid)
	}
	r.ids.seed(e.Seed)
	w := r.beginWrite(&e.Command)
	o, err := r.execute(&e)
	if err != nil {
		return Outcome{}, err
	}
	o.Entry = e
	r.unseat(&o)
	if !r.cfg.Standalone {
		w.finish(&o, declared)
	}
	r.position = e.Position
	r.log.add(e)
	return o, nil
}

// unseat removes the seats of participants who have left.
func (r *Replica) unseat(o *Outcome) {
	for _, event := range o.Events {
		if event.Kind == room.Left {
			o.vacate(event.Participant.ID, r.removeSeat(event.Participant.ID))
		}
	}
}

// assignSeat gives a participant's seat to a session and returns the previous seat.
func (r *Replica) assignSeat(participant string, seat Seat) (before Seat, had bool) {
	before, had = r.seats[participant]
	if had {
		delete(r.sessions, before.Session)
	}
	r.seats[participant] = seat
	r.sessions[seat.Session] = participant
	return before, had
}

func (r *Replica) removeSeat(participant string) Seat {
	seat := r.seats[participant]
	delete(r.seats, participant)
	delete(r.sessions, seat.Session)
	return seat
}

func (o *Outcome) vacate(participant string, seat Seat) {
	if o.Vacated == nil {
		o.Vacated = make(map[string]Seat)
	}
	o.Vacated[participant] = seat
}

// idSource derives IDs from an entry's seed, so that they match on all nodes.
type idSource struct{ random *rand.ChaCha8 }

func (s *idSource) seed(seed []byte) {
	var key [32]byte
	copy(key[:], seed)
	s.random = rand.NewChaCha8(key)
}

const idAlphabet = "abcdefghijklmnopqrstuvwxyz234567"

// newID returns an id with 130 random bits.
func (s *idSource) newID() string {
	var id [26]byte
	_, _ = s.random.Read(id[:]) // never fails
	for i := range id {
		id[i] = idAlphabet[id[i]%32]
	}
	return string(id[:])
}

func (s *idSource) newCSRC() uint32 { return uint32(s.random.Uint64()) }
