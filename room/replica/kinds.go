package replica

import (
	"cmp"
	"maps"
	"slices"

	"hubbub/room"
)

// Kind is the kind of a Command.
type Kind string

// Command kinds, each with the fields it uses. A session's command fails with ErrNotSeated unless the session holds the
// participant's seat.
const (
	Join           Kind = "join"       // a session joins, or takes over its user's participant: Join
	Leave          Kind = "leave"      // a session's participant leaves
	Disconnect     Kind = "disconnect" // a session's connection broke
	Return         Kind = "return"     // a session is connected, although its participant is Reconnecting
	Renew          Kind = "renew"      // a session refreshed its token: Join.Request
	Update         Kind = "update"     // a participant's own change: Change
	Publish        Kind = "publish"    // a session's media changed: Sources
	Chat           Kind = "chat"       // a message: Text, Nonce
	Moderate       Kind = "moderate"   // a moderation request: Moderation
	Trim           Kind = "forget"     // old messages and entries are evicted to save memory: Keep
	Expire         Kind = "expire"     // the owner removes participants whose grace period has ended
	DisconnectNode Kind = "lose"       // the owner disconnects all participants of a node: Lost
	Adopt          Kind = "adopt"      // stored decisions are added: Adoption
	Configure      Kind = "configure"  // the room's settings changed: Settings
	Override       Kind = "rule"       // a moderation decision from outside the room: Override
	SetQuality     Kind = "tune"       // the audio bitrate changed: Quality
	Announce       Kind = "announce"   // a message from outside: User and Name in Join.Request, Text, Nonce

	Restrict Kind = "restrict" // a participant's restriction changed: Restriction

	Record        Kind = "record"         // a recording begins: Recording
	StopRecording Kind = "stop_recording" // it ends: the ID of Recording

	RotateKeys Kind = "rotate_keys" // a participant of an encrypted room starts a key epoch: Keys
	Broadcast  Kind = "broadcast"   // the stream keys, the listen link or the listeners changed: Broadcast

	Captions  Kind = "captions" // a node's demand for captions changed: Captions
	SetSpeech Kind = "speech"   // the language or the vocabulary changed: Speech

	ChangeKey Kind = "change_key" // a host replaces the key of an encrypted room: KeyChange

	Stall Kind = "stall" // the media packets of participants have stopped or resumed: Stalls
)

// durability says whether a command waits for a second node even if the room has none yet.
type durability bool

const (
	// durable is for restrictions and messages, which a merge must never lose.
	durable durability = true
	// transient is for what a later write replaces, or what a node submits again after each merge.
	transient durability = false
)

// declaration is what each kind must state before a replica accepts it. [Merge] does not read it: it joins two states
// field by field, by the stamps that writes has left.
type declaration struct {
	durability durability
	// writes stamps what the command has set, even to the same value. It is nil if the model has its own order.
	writes func(w writer, c *Command, o *Outcome)
}

var kinds = map[Kind]declaration{
	Join:           {transient, writer.join},
	Leave:          {transient, nil},
	Disconnect:     {transient, writer.connection},
	Return:         {transient, writer.connection},
	Renew:          {transient, writer.connection},
	Publish:        {transient, writer.connection},
	Update:         {transient, writer.update},
	SetQuality:     {transient, sets(qualityKey)},
	SetSpeech:      {transient, sets(speechKey)},
	Record:         {transient, nil},
	RotateKeys:     {transient, nil},
	Moderate:       {durable, writer.moderate},
	Override:       {durable, writer.override},
	Adopt:          {durable, nil},
	Restrict:       {durable, writer.restrict},
	StopRecording:  {durable, writer.stopRecording},
	Broadcast:      {durable, writer.broadcast},
	ChangeKey:      {durable, nil},
	Chat:           {durable, nil},
	Announce:       {durable, nil},
	Trim:           {transient, nil},
	Expire:         {transient, nil},
	DisconnectNode: {transient, sets(severedKey)},
	Configure:      {transient, nil},
	Captions:       {transient, nil},
	Stall:          {transient, nil},
}

// Kinds returns all kinds, sorted.
func Kinds() []Kind { return slices.Sorted(maps.Keys(kinds)) }

// IsDurable reports whether a command of the kind waits for a second node even if the room has none yet.
func (k Kind) IsDurable() bool { return kinds[k].durability == durable }

// NeedsSeed reports whether a command of the kind generates IDs.
func (k Kind) NeedsSeed() bool { return k == Join || k == Chat || k == Announce }

func sets(key string) func(writer, *Command, *Outcome) {
	return func(w writer, _ *Command, _ *Outcome) { w.room(key) }
}

func (w writer) join(c *Command, o *Outcome) {
	p, in := o.Participant, c.Join
	switch {
	case p.ID != w.before.ID:
		w.user(p.User, fieldRole, fieldMuted, fieldHand, fieldName, fieldCamera, fieldScreen, fieldAttributes)
	case !w.resumes:
		w.user(p.User, fieldMuted, fieldName, fieldCamera, fieldScreen)
	case in.Muted != nil:
		w.user(p.User, fieldMuted)
	}
	if in.NodeLost {
		w.room(severedKey)
	}
	w.user(p.User, fieldSeat, fieldRestriction)
	w.connection(c, o)
	t := w.stamps.Users[p.User]
	t.Admin, t.Since, t.Gone = in.Request.Admin, in.Request.Since, nil
	w.stamps.Users[p.User] = t
}

// connection also stamps a role that came with a new token.
func (w writer) connection(_ *Command, o *Outcome) {
	user := cmp.Or(w.before.User, o.Participant.User)
	w.user(user, fieldConnection)
	if now, _ := w.model.ByUser(user); now.Role != w.before.Role {
		w.user(user, fieldRole)
	}
}

func (w writer) update(c *Command, _ *Outcome) {
	change := c.Change
	for f, set := range [fieldCount]bool{
		fieldMuted: change.Muted != nil, fieldHand: change.Hand != nil, fieldName: change.Name != nil,
		fieldCamera: change.Camera != nil, fieldScreen: change.Screen != nil,
		fieldAttributes: change.Attributes != nil, fieldConnection: change.KeyPackage != nil,
	} {
		if set {
			w.user(w.before.User, field(f))
		}
	}
}

func (w writer) restrict(c *Command, _ *Outcome) {
	if w.user(w.before.User, fieldRestriction); c.Restriction != room.Unrestricted {
		w.user(w.before.User, fieldMuted, fieldCamera, fieldScreen)
	}
}

func (w writer) moderate(c *Command, o *Outcome) {
	if !c.Moderation.Admin {
		w.user(w.before.User, fieldModerated)
	}
	switch target := o.Participant.User; c.Moderation.Action {
	case room.Lock:
		w.room(lockKey)
	case room.Unlock:
		w.room(unlockKey)
	case room.OpenInvites, room.CloseInvites:
		w.room(invitingKey)
	case room.Mute, room.ServerMute:
		w.user(target, fieldMuted)
	case room.LowerHand:
		w.user(target, fieldHand)
	case room.SetRole:
		w.role(target, c.Moderation.Role)
	case room.MuteEveryone:
		for _, p := range w.model.Participants() {
			if p.Muted && p.Role != room.Host && p.ID != c.Moderation.By {
				w.user(p.User, fieldMuted)
			}
		}
	case room.Remove, room.Ban, room.ServerUnmute, room.Move, room.MoveEveryone: // departures and decisions have a time
	}
}

func (w writer) role(user string, role room.Role) {
	if w.user(user, fieldRole); role == room.Host {
		w.user(user, fieldMadeHost)
	}
}

func (w writer) override(c *Command, _ *Outcome) {
	o := c.Override
	if o == nil {
		return
	}
	if p, here := w.model.ByUser(o.User); here && p.Role == o.Role {
		w.role(o.User, o.Role)
	}
	if o.State == room.StateUnbanned {
		w.room(unbannedPrefix + o.User)
		w.room(unbannedPrefix + o.Origin)
	}
}

func (w writer) stopRecording(c *Command, _ *Outcome) { w.room(stoppedPrefix + c.Recording.ID) }

func (w writer) broadcast(c *Command, _ *Outcome) {
	switch b := c.Broadcast; {
	case b == nil:
	case b.AddKey != nil && slices.ContainsFunc(w.model.Broadcast().Keys,
		func(k room.BroadcastKey) bool { return k.Secret == b.AddKey.Secret }):
		w.room(addedPrefix + b.AddKey.ID)
	case b.RemoveKey != "":
		w.room(revokedPrefix + b.RemoveKey)
		if i := slices.IndexFunc(w.keys, func(k room.BroadcastKey) bool { return k.ID == b.RemoveKey }); i >= 0 {
			w.room(revokedPrefix + w.keys[i].Secret)
		}
	case b.ShowSpeakers != nil:
		w.room(speakersKey)
	case b.Paused != nil:
		w.room(pausedKey)
	}
}
