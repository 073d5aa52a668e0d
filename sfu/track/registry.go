package track

import "slices"

// Registry holds a room's participants and tracks. The caller must serialize access.
type Registry struct {
	Tracks []*Track

	participants map[string]*Participant
	keys         uint32 // last track key assigned
	generations  uint64 // last generation assigned
}

// NewRegistry returns the registry of an empty room.
func NewRegistry() *Registry { return &Registry{participants: make(map[string]*Participant)} }

// Participants returns the number of participants.
func (r *Registry) Participants() int { return len(r.participants) }

// Join returns the participant with an ID, creating it if needed. It stays registered until Leave is called and all its
// inputs are removed.
func (r *Registry) Join(id string, csrc uint32) *Participant {
	p := r.participants[id]
	if p == nil {
		p = &Participant{ID: id, CSRC: csrc}
		r.participants[id] = p
	}
	p.refs++
	return p
}

// Leave undoes one Join.
func (r *Registry) Leave(p *Participant) {
	if p.refs--; p.refs == 0 {
		delete(r.participants, p.ID)
	}
}

// Generation returns the next input generation. Of a track's inputs, the one with the highest generation is forwarded.
func (r *Registry) Generation() uint64 {
	r.generations++
	return r.generations
}

// AddInput adds an input to the participant's track for that source, creating the track if needed. It is forwarded
// after Input.Activate.
func (r *Registry) AddInput(p *Participant, f *Input, generation uint64) {
	i := slices.IndexFunc(r.Tracks, func(t *Track) bool { return t.Participant == p && t.Source == f.Source })
	if i < 0 {
		i = len(r.Tracks)
		r.keys++
		r.Tracks = append(r.Tracks,
			&Track{Participant: p, Source: f.Source, Key: r.keys, wanted: make(map[any]LayerSet)})
	}
	p.refs++
	t := r.Tracks[i]
	t.inputs = append(t.inputs, f)
	f.registered, f.generation = t, generation
}

// AddInputLike adds an input with the participant and generation of the one it replaces.
func (r *Registry) AddInputLike(f, other *Input) {
	r.AddInput(other.registered.Participant, f, other.generation)
}

// RemoveInput removes an input from its track. An older input, if any, is forwarded again.
func (r *Registry) RemoveInput(f *Input) {
	t := f.registered
	if t == nil {
		return
	}
	f.registered = nil
	f.track.Store(nil)
	t.Release(f)
	t.inputs = slices.DeleteFunc(t.inputs, func(other *Input) bool { return other == f })
	r.Leave(t.Participant)
}

// Prune removes and returns the tracks without inputs.
func (r *Registry) Prune() (gone []*Track) {
	r.Tracks = slices.DeleteFunc(r.Tracks, func(t *Track) bool {
		if len(t.inputs) > 0 {
			return false
		}
		t.gone.Store(true)
		gone = append(gone, t)
		return true
	})
	return gone
}
