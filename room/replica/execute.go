package replica

import (
	"cmp"
	"fmt"
	"slices"

	"hubbub/room"
)

// execute applies an entry's command to the model and the seats.
func (r *Replica) execute(e *Entry) (Outcome, error) {
	r.model.SkipTimedOut(e.SkipsTimedOut)
	c := &e.Command
	switch c.Kind {
	case Join:
		return r.join(e)
	case Expire:
		return Outcome{Events: r.model.Expire(e.now())}, nil
	case Trim:
		// The split between log and messages is fixed: nodes may hold different parts of the log, but must retain the
		// same messages.
		r.log.trim(c.Keep / 4)
		r.model.TrimHistory(c.Keep - c.Keep/4)
		return Outcome{}, nil
	case DisconnectNode:
		return r.disconnectNode(e), nil
	case Adopt:
		return r.adopt(e), nil
	case Configure:
		return r.configure(e), nil
	case Override:
		if c.Override == nil {
			return Outcome{}, nil
		}
		return Outcome{Events: r.model.ApplyOverride(e.now(), *c.Override)}, nil
	case SetQuality:
		return Outcome{Events: r.model.ChooseQuality(e.now(), c.Quality)}, nil
	case SetSpeech:
		return Outcome{Events: r.model.SetSpeech(e.now(), c.Speech)}, nil
	case Stall:
		return Outcome{Events: r.model.SetStalled(c.Stalls)}, nil
	case Announce:
		if c.Join == nil {
			return Outcome{}, nil
		}
		if r.model.Encrypted() {
			return Outcome{}, fmt.Errorf("chat from outside is %w", room.ErrNeedsPlaintext)
		}
		who := c.Join.Request
		return messageOutcome(r.model.Announce(e.now(), who.User, who.Name, c.Text, c.Nonce)), nil
	case Broadcast:
		if c.Broadcast == nil {
			return Outcome{}, nil
		}
		events, err := r.model.ChangeBroadcast(e.now(), *c.Broadcast)
		return Outcome{Events: events}, err
	case Captions:
		if c.Captions == nil {
			return Outcome{}, nil
		}
		return Outcome{Events: r.model.SetCaptionDemand(e.now(), *c.Captions)}, nil
	case Record, StopRecording:
		return r.record(e)
	default: // session commands are handled below
	}
	if seated, ok := r.sessions[c.Session]; !ok || seated != c.Participant {
		return Outcome{}, fmt.Errorf("%s: %w", c.Kind, ErrNotSeated)
	}
	switch c.Kind {
	case Leave:
		events, err := r.model.LeaveFor(e.now(), c.Participant, cmp.Or(c.Reason, room.Departed))
		return Outcome{Events: events}, err
	case Disconnect:
		events, err := r.model.Disconnect(e.now(), c.Participant)
		return Outcome{Events: events}, err
	case Return:
		p, events, err := r.model.Reconnect(e.now(), c.Participant)
		return Outcome{Participant: p, Events: events}, err
	case Renew:
		if c.Join == nil {
			break
		}
		events, err := r.model.Renew(e.now(), c.Participant, c.Join.Request)
		return Outcome{Events: events}, err
	case Update:
		if c.Change == nil {
			break
		}
		p, events, err := r.model.Update(e.now(), c.Participant, *c.Change)
		return Outcome{Participant: p, Events: events}, err
	case Restrict:
		events, err := r.model.Restrict(c.Participant, c.Restriction)
		return Outcome{Events: events}, err
	case Publish:
		seat := r.seats[c.Participant]
		seat.Media, seat.Sources = true, c.Sources
		r.seats[c.Participant] = seat
		p, _ := r.model.Participant(c.Participant)
		return Outcome{Participant: p}, nil
	case Chat:
		return r.chat(e)
	case RotateKeys:
		if c.Keys == nil {
			break
		}
		events, err := r.model.RotateKeys(e.now(), *c.Keys)
		return Outcome{Events: events}, err
	case ChangeKey:
		if c.KeyChange == nil {
			break
		}
		events, err := r.model.ChangeKey(e.now(), c.Participant, *c.KeyChange)
		return Outcome{Events: events}, err
	case Moderate:
		if c.Moderation == nil {
			break
		}
		target, _ := r.model.Participant(c.Moderation.Target)
		origin, guest := r.model.Origin(target.ID)
		events, err := r.model.Moderate(e.now(), *c.Moderation)
		return Outcome{Participant: target, Origin: origin, Guest: guest, Events: events}, err
	default:
	}
	return Outcome{}, fmt.Errorf("command %q: %w", c.Kind, room.ErrInvalid)
}

func (r *Replica) configure(e *Entry) Outcome {
	s := e.Command.Settings
	if s == nil {
		return Outcome{}
	}
	if e.Command.ClearChat {
		r.model.TrimHistory(room.NoHistory)
	}
	r.cfg.Limit, r.cfg.Guests = s.Limit, s.Guests
	if s.Quality != nil {
		r.cfg.Quality = *s.Quality
	}
	limits := room.Limits{Participants: s.Limit, Quality: r.cfg.Quality}
	return Outcome{Events: r.model.Configure(limits, s.Guests)}
}

func (r *Replica) record(e *Entry) (Outcome, error) {
	recording := e.Command.Recording
	if recording == nil {
		return Outcome{}, fmt.Errorf("%s: %w", e.Command.Kind, room.ErrInvalid)
	}
	if e.Command.Kind == StopRecording {
		return Outcome{Events: r.model.StopRecording(e.now(), recording.ID)}, nil
	}
	events, err := r.model.Record(e.now(), *recording)
	return Outcome{Events: events}, err
}

// join seats a session as a new participant, as a resumed one, or in place of the user's other device.
func (r *Replica) join(e *Entry) (Outcome, error) {
	c := &e.Command
	if c.Join == nil || c.Session == "" {
		return Outcome{}, fmt.Errorf("join: %w", room.ErrInvalid)
	}
	in := c.Join
	before, here := r.model.ByUser(in.Request.User)
	if seatedAs, ok := r.sessions[c.Session]; ok && seatedAs != before.ID {
		return Outcome{}, fmt.Errorf("join: session belongs to another user: %w", room.ErrInvalid)
	}
	seat, seated := r.seats[before.ID]
	var o Outcome
	earlier := in.Resumes
	var err error
	if here && seated && (seat.Session == c.Session || slices.Contains(in.Resumes, seat.Session)) {
		if seat.Media && seat.Process != c.From && !in.Media {
			return Outcome{}, ErrMediaElsewhere
		}
		o, err = r.resume(e, before.ID)
		earlier = slices.Concat(in.Resumes[:slices.Index(in.Resumes, seat.Session)+1], seat.Earlier)
	} else {
		request := in.Request
		request.Muted = in.Muted != nil && *in.Muted
		o.Participant, o.Events, err = r.model.Join(e.now(), request)
	}
	if err != nil {
		return Outcome{}, err
	}
	taken := Seat{Process: c.From, Session: c.Session, Media: in.Media, Sources: in.Sources}
	taken.Earlier = earlier[:min(len(earlier), maxEarlier)]
	if in.KeepsMedia && seated {
		taken.Media, taken.Sources = seat.Media, seat.Sources
	}
	old, had := r.assignSeat(o.Participant.ID, taken)
	if had && old.Session != c.Session {
		o.vacate(o.Participant.ID, old)
	}
	return o, nil
}

// isSuperseded reports whether a join comes from a connection that the client has already replaced. It would steal the
// seat from the newer connection and end it permanently.
func (r *Replica) isSuperseded(c *Command) bool {
	if c.Join == nil {
		return false
	}
	if gone := r.DepartureOf(c.Join.Request.User); gone != nil {
		return slices.Contains(gone.Seat.Earlier, c.Session)
	}
	p, _ := r.model.ByUser(c.Join.Request.User)
	return slices.Contains(r.seats[p.ID].Earlier, c.Session)
}

func (r *Replica) resume(e *Entry, id string) (Outcome, error) {
	in := e.Command.Join
	if err := r.model.CheckKey(in.Request.KeyID); err != nil {
		return Outcome{}, err
	}
	var o Outcome
	if in.NodeLost {
		events, err := r.model.Disconnect(e.now(), id)
		if err != nil {
			return Outcome{}, err
		}
		o.Events = events
	}
	_, events, err := r.model.Reconnect(e.now(), id)
	if err != nil {
		return Outcome{}, err
	}
	o.Events = append(o.Events, events...)
	events, err = r.model.Renew(e.now(), id, in.Request)
	if err != nil {
		return Outcome{}, err
	}
	o.Events = append(o.Events, events...)
	if events, err = r.model.Restrict(id, in.Request.Restriction); err != nil {
		return Outcome{}, err
	}
	o.Events = append(o.Events, events...)
	muted := in.Muted
	if p, _ := r.model.Participant(id); p.Silenced() {
		muted = nil // the client may not know yet, and must still be able to resume
	}
	o.Participant, events, err = r.model.Update(e.now(), id,
		room.Change{Muted: muted, KeyPackage: &in.Request.KeyPackage, Agent: &in.Request.Agent})
	if err != nil {
		return Outcome{}, err
	}
	o.Events = append(o.Events, events...)
	return o, nil
}

func (r *Replica) chat(e *Entry) (Outcome, error) {
	c := &e.Command
	m, repeated, err := r.model.Chat(e.now(), c.Participant, c.Text, c.Nonce)
	if err != nil {
		return Outcome{}, err
	}
	return messageOutcome(m, repeated), nil
}

func messageOutcome(m room.Message, repeated bool) Outcome {
	if repeated {
		return Outcome{Repeated: &m}
	}
	return Outcome{Messages: []room.Message{m}}
}

// disconnectNode disconnects all participants of a failed node. They keep their seats and may resume.
func (r *Replica) disconnectNode(e *Entry) Outcome {
	var o Outcome
	if e.Command.Lost == nil {
		return o
	}
	var lost []string
	for id, seat := range r.seats {
		if seat.Process == *e.Command.Lost {
			lost = append(lost, id)
		}
	}
	slices.Sort(lost) // deterministic order
	for _, id := range lost {
		if events, err := r.model.Disconnect(e.now(), id); err == nil {
			o.Events = append(o.Events, events...)
		}
	}
	return o
}
