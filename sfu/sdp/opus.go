package sdp

import "hubbub/sfu/track"

// Opus bitrates in kbit/s, subject to the room's bitrate cap.
const (
	voiceRate  = 32 // more is inaudible for voice
	screenRate = 96
	musicRate  = 256
)

// longPacketsBelow is the bitrate below which 60 ms packets are requested. At 20 ms, headers would outweigh the
// payload.
const longPacketsBelow = 32

// writeOpus writes the Opus parameters for the client's encoder (RFC 7587, section 6.1).
//
// Voice is mono with DTX and in-band FEC. Music has no DTX, which would cut quiet passages, and no FEC, which makes
// libopus encode it as speech (src/opus_encoder.c: "When FEC is enabled and there's enough packet loss, use SILK").
func (s *answerSection) writeOpus(t *sdpBuilder, quality int) {
	channels, rate := "useinbandfec=1;usedtx=1;stereo=0;sprop-stereo=0", voiceRate
	switch {
	case s.ssrc != 0: // a slot may carry stereo music
		channels = "useinbandfec=1;usedtx=1;stereo=0;sprop-stereo=1"
	case s.music:
		channels, rate = "useinbandfec=0;usedtx=0;stereo=1;sprop-stereo=0", musicRate
	case s.source == track.ScreenAudio:
		channels, rate = "useinbandfec=1;usedtx=0;stereo=0;sprop-stereo=0", screenRate
	}
	if quality != 0 && !s.ingest {
		rate = min(rate, quality)
	}
	t.line("a=fmtp:", decimal(s.payloadType), " minptime=10;", channels, ";maxaveragebitrate=", decimal(rate*1000))
	if s.ssrc == 0 && rate < longPacketsBelow {
		t.line("a=ptime:60")
	}
}
