package sfu

// IgnoreAudio stops forwarding the audio of these participants to the peer, and resumes that of all others. The peer
// retains the slice.
func (p *Peer) IgnoreAudio(participants []string) { p.audio.Ignore(participants) }

// Ignores reports whether IgnoreAudio has named a participant. A gateway must leave them out of its Feed.
func (p *Peer) Ignores(participant string) bool { return p.audio.Ignores(participant) }
