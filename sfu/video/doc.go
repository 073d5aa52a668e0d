// Package video forwards a room's video from publishers to subscribers' slots, choosing the simulcast layer that fits
// each viewer's tile and connection.
//
// Start with [Receiver], which takes a publisher's packets and detects loss, and passes them through the room's
// [Fanout] to each [Subscriber]. The goroutine that received a packet also sends it, after any audio, unless the
// subscriber's pacer holds it back for the [Scheduler].
//
// The slots go to the videos that a subscriber watches, or else to screens and recent speakers (assign.go). Sources send
// up to three layers, from which package encoding builds one decodable stream per slot. Ten times a second, package
// bandwidth selects the layers (allocate.go). A camera that does not fit pauses, and a screen is sent late. Publishers are
// notified of the layers in use, so that they encode no others (demand.go).
//
// Equal-sized packets of a frame are sent with UDP GSO (see sfu/port), at a third of the cost. NACKed packets are
// retransmitted from the slot's history (RTX), in several copies on a lossy link. Each subscriber has a quota of
// keyframes (keyframes.go). Sender reports keep audio and video in sync regardless of the publishers' clocks.
package video
