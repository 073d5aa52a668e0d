package replica

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"hubbub/room"
)

var (
	// ErrNotSeated says that the session of a command does not have the participant's seat.
	ErrNotSeated = errors.New("not in the room")
	// ErrMediaElsewhere says that a session cannot continue media that its participant has on
	// another node.
	ErrMediaElsewhere = errors.New("the media of this participant are on another node")
	// ErrOvertaken says that a session came to resume a participant after its own successor had.
	ErrOvertaken = errors.New("a later connection has resumed the participant")
	// ErrOutOfOrder says that an entry does not follow the last one: the replica has missed some,
	// or has diverged.
	ErrOutOfOrder = errors.New("the entry does not follow")
)

// Config is part of the room's state: a new owner goes on with the configuration of the first.
type Config struct {
	Limit   int           `json:"limit"` // participants; 0: any number
	Grace   time.Duration `json:"grace"`
	History int           `json:"history"` // messages
	// HistoryBytes is as in room.Config.
	HistoryBytes int  `json:"historyBytes,omitempty"`
	Guests       bool `json:"guests"`            // see room.Config
	Quality      int  `json:"quality,omitempty"` // see room.Config
}

// Replica is one node's copy of a room: the model, where each participant is connected, and the
// newest part of the log.
//
// The room's owner alone puts commands in order, by [Replica.Sequence]. It sends the entries of the
// log to the followers, and these [Replica.Apply] them. An entry carries the time and the
// randomness that it was first applied with. So all replicas have the same roster, versions,
// message numbers and ids. When the owner dies, the replica with the latest [Position] becomes the
// next owner's.
//
// A Replica is not safe for concurrent use.
type Replica struct {
	cfg      Config
	model    *room.Room
	seats    map[string]Seat   // by participant
	sessions map[string]string // participant by session
	position Position
	log      ring
	ids      idSource
}

// New makes a room that has not begun.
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
		Limit: r.cfg.Limit, Grace: r.cfg.Grace, History: r.cfg.History, HistoryBytes: r.cfg.HistoryBytes, Guests: r.cfg.Guests, Quality: r.cfg.Quality,
		NewID: r.ids.newID, NewCSRC: r.ids.newCSRC,
	}
}

// Settings returns the room's present settings.
func (r *Replica) Settings() Settings { return Settings{Limit: r.cfg.Limit, Guests: r.cfg.Guests} }

// Room returns the model. Do not modify it.
func (r *Replica) Room() *room.Room { return r.model }

// Position returns how much of the log this replica has applied.
func (r *Replica) Position() Position { return r.position }

// Size returns the memory of the kept messages and the log, in bytes.
func (r *Replica) Size() int { return r.model.HistorySize() + r.log.bytes }

// Seat returns the seat of a participant: the node and the session by which they are connected.
func (r *Replica) Seat(participant string) (Seat, bool) {
	seat, ok := r.seats[participant]
	return seat, ok
}

// Seats returns all seats, by participant. Do not modify the map. It is valid until the next
// command.
func (r *Replica) Seats() map[string]Seat { return r.seats }

// BySession returns the participant whose seat a session has.
func (r *Replica) BySession(session string) (room.Participant, bool) {
	id, ok := r.sessions[session]
	if !ok {
		return room.Participant{}, false
	}
	return r.model.Participant(id)
}

// Sequence makes a command the next entry of the log. Only the owner may call it, with its boot id
// as the writer. seed is 32 new random bytes. After an error nothing has changed and there is no
// entry.
func (r *Replica) Sequence(epoch uint64, writer string, now time.Time, seed [32]byte, c Command) (Outcome, error) {
	// Apply does not check this, because a replica from a snapshot does not know.
	if c.Kind == Join && r.isOvertaken(&c) {
		return Outcome{}, ErrOvertaken
	}
	if c.Kind == Moderate {
		now = r.model.Later(time.UnixMilli(now.UnixMilli()))
	}
	e := Entry{
		Position: Position{Epoch: epoch, Index: r.position.Index + 1, Writer: writer},
		Time:     now.UnixMilli(), Command: c,
	}
	if c.Kind == Join || c.Kind == Chat || c.Kind == Announce || c.Kind == Adopt {
		e.Seed = seed[:]
	}
	return r.run(e)
}

// Apply applies an entry of the owner's log. The error is ErrOutOfOrder when the entry is not the
// next. After any other error the replica differs from the owner's and must be replaced.
func (r *Replica) Apply(e Entry) (Outcome, error) {
	if e.Index != r.position.Index+1 || e.Epoch < r.position.Epoch {
		return Outcome{}, fmt.Errorf("apply entry %d of epoch %d after %d of %d: %w",
			e.Index, e.Epoch, r.position.Index, r.position.Epoch, ErrOutOfOrder)
	}
	return r.run(e)
}

func (r *Replica) run(e Entry) (Outcome, error) {
	r.ids.seed(e.Seed)
	o, err := r.execute(&e)
	if err != nil {
		return Outcome{}, err
	}
	o.Entry = e
	r.unseat(&o)
	r.position = e.Position
	r.log.add(e)
	return o, nil
}

// unseat removes the seats of participants who have left.
func (r *Replica) unseat(o *Outcome) {
	for _, event := range o.Events {
		if event.Kind == room.Left {
			o.vacate(event.Participant.ID, r.stand(event.Participant.ID))
		}
	}
}

// sit gives a participant's seat to a session, and returns the former seat.
func (r *Replica) sit(participant string, seat Seat) (before Seat, had bool) {
	before, had = r.seats[participant]
	if had {
		delete(r.sessions, before.Session)
	}
	r.seats[participant] = seat
	r.sessions[seat.Session] = participant
	return before, had
}

func (r *Replica) stand(participant string) Seat {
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

// idSource makes the model's ids from an entry's seed, so that they are the same on all nodes.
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
