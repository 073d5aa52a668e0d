// Package audio forwards a room's audio from publishers to subscribers' slots. Start with [Source] (ingress), [Fanout]
// (the subscribers) and [Slots] (egress).
//
// # Merged packets
//
// In a large room, listen-only subscribers get two consecutive Opus packets of a source repacketized as one, which
// nearly halves the forwarding cost. The room's merger builds each merged packet once for all subscribers. Publishers
// get every packet immediately and unmerged ("plain"). While a media worker is near saturation, that applies to every
// room with three such subscribers, so that the node adds delay before it drops packets.
//
// Merged packets of concurrent speakers are sent together. Equal-sized datagrams to one address cost the kernel half as
// much (UDP GSO), so packets are padded by up to a third of their length.
//
// Speakers' packets arrive at different phases of the 20 ms frame period. They are held until the last one arrives, for
// at most 40 ms. The phase aligner chooses which speaker starts a batch so as to minimize the delay. A single speaker
// waits for no one.
//
// A slot gets plain packets for its first second. A browser that starts with merged packets conceals some audio until
// its jitter buffer has adapted.
//
// A subscriber switches between plain and merged packets only while no packet is held, so no audio is lost or
// duplicated.
//
// A lost merged packet is a 40 ms gap, of which in-band FEC recovers only the last 20 ms. Subscribers with more than 1%
// downlink loss therefore get plain packets. Uplink loss does not count.
//
// # The mix
//
// In a larger room still, listeners who accept it get one stream in packets of 60 ms, which package sfu mixes and encodes
// once. It costs them about 100 ms of delay. See [Mix].
package audio
