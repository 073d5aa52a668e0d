package objects

import (
	"time"

	"hubbub/room/live"
	"hubbub/sfu"
)

type (
	// Interior is a moderator's view of a room: its participants and their connection quality.
	Interior struct {
		// Absent while the room is empty.
		Room *roomInfoObject `json:"room,omitempty"`
		// The number of participants.
		Participants int `json:"participants"`
		// The first 1,000 participants, in join order.
		People []Insider `json:"people"`
	}

	// Insider is a participant with their connection statistics.
	Insider struct {
		Participant Participant `json:"participant"`
		// Absent for participants without a media connection.
		Connection *connectionObject `json:"connection,omitempty"`
	}

	// connectionObject is a Connection of the protocol: the audio quality of a participant's connection.
	connectionObject struct {
		// Audio quality: `fair` has slight artifacts, `poor` drops words or has enough delay to disrupt conversation,
		// `lost` carries no audio.
		Sound string `json:"sound" enum:"good,fair,poor,lost"`
		// Round-trip time in milliseconds; absent until measured.
		RoundTrip float64 `json:"roundTrip,omitempty"`
		// Downlink packet loss, from 0 to 1.
		LossDown float64 `json:"lossDown"`
		// Uplink packet loss, from 0 to 1.
		LossUp float64 `json:"lossUp"`
	}
)

// InteriorOf converts a room inspection to its protocol object.
func InteriorOf(in live.Inspection) Interior {
	info := roomInfoOf(in.Info)
	o := Interior{Room: &info, Participants: in.Total, People: make([]Insider, len(in.First))}
	for i, p := range in.First {
		o.People[i].Participant = ParticipantOf(p)
		if q, has := in.Qualities[p.ID]; has {
			o.People[i].Connection = &connectionObject{
				Sound:     AudioQualityOf(q),
				RoundTrip: float64(q.RoundTrip) / float64(time.Millisecond),
				LossDown:  q.Missed,
				LossUp:    q.Lost,
			}
		}
	}
	return o
}

// AudioQualityOf rates a connection with the same thresholds as the TypeScript client's quality.ts.
func AudioQualityOf(q sfu.Quality) string {
	const (
		fairLoss, poorLoss           = 0.03, 0.1
		fairRoundTrip, poorRoundTrip = 250 * time.Millisecond, 600 * time.Millisecond
	)
	switch loss := max(q.Missed, q.Lost); {
	case !q.Connected:
		return "lost"
	case loss > poorLoss || q.RoundTrip > poorRoundTrip:
		return "poor"
	case loss > fairLoss || q.RoundTrip > fairRoundTrip:
		return "fair"
	}
	return "good"
}
