// Package video forwards a room's video from publishers to subscribers' slots, choosing the simulcast layer that fits
// each connection.
//
// Start with [Receiver], which takes a publisher's packets and detects loss, and passes them through the room's
// [Fanout] to each [Subscriber]. The goroutine that received a packet also sends it, after any audio, unless the
// subscriber's pacer holds it back for the [Scheduler].
//
// Cameras send up to three layers, from which package encoding builds one decodable stream per slot. Ten times a
// second, package bandwidth selects the layers. If none fits, video pauses and audio continues.
//
// Equal-sized packets of a frame are sent with UDP GSO (see sfu/port), at a third of the cost. NACKed packets are
// retransmitted from the slot's history (RTX). Publishers get a PLI at most every 300 ms. Sender reports keep audio and
// video in sync regardless of the publishers' clocks.
package video
