package sfu

// IgnoreAudio stops forwarding the audio of these participants to the peer, and resumes that of all others. The peer
// retains the slice.
func (p *Peer) IgnoreAudio(participants []string) { p.audio.Ignore(participants) }
