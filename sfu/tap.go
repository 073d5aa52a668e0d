package sfu

import "hubbub/sfu/audio"

// Tap collects the audio of a room's local participants for a recording or for captions.
type Tap = audio.Tap

// TapPacket is a packet read from a Tap.
type TapPacket = audio.TapPacket

// Tap starts collecting the audio of the room's local participants, except muted ones and listeners. The caller must
// close it.
func (r *Router) Tap() *Tap { return r.audioFanout.Tap(audio.RecordingTap, r.sfu.group.Now()) }

// SpeechTap is like Tap, but leaves out long silences. A room can have one of each.
func (r *Router) SpeechTap() *Tap { return r.audioFanout.Tap(audio.SpeechTap, r.sfu.group.Now()) }
