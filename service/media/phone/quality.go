package phone

import (
	"context"
	"maps"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/objects"
	"hubbub/room"
	"hubbub/service/media/phone/line"
	"hubbub/sfu"
)

// Metrics describe finished calls.
type Metrics struct {
	// Calls counts them by direction and result.
	Calls *prometheus.CounterVec
	// Packets, Lost and Jitter, in seconds, are by flow: up from the phone, or down to it.
	Packets, Lost *prometheus.CounterVec
	Jitter        *prometheus.HistogramVec
}

// observe counts a finished call's packets, and returns fields for its log line. What was not measured is left out.
func (m Metrics) observe(stats line.Stats) (fields []any) {
	for _, f := range []struct {
		line.Flow

		name string
	}{{stats.Up, "up"}, {stats.Down, "down"}} {
		if f.Packets == 0 {
			continue
		}
		m.Packets.WithLabelValues(f.name).Add(float64(f.Packets))
		m.Lost.WithLabelValues(f.name).Add(float64(f.Lost))
		m.Jitter.WithLabelValues(f.name).Observe(f.Jitter.Seconds())
		fields = append(fields,
			"loss_"+f.name+"_percent", math.Round(1000*float64(f.Lost)/float64(f.Packets))/10,
			"jitter_"+f.name+"_ms", milliseconds(f.Jitter))
	}
	if stats.RoundTrip > 0 {
		fields = append(fields, "round_trip_ms", milliseconds(stats.RoundTrip))
	}
	return fields
}

func milliseconds(d time.Duration) float64 { return math.Round(d.Seconds()*1e4) / 10 }

// attributesOf returns the attributes of a caller's participant. quality has the values that the web app publishes, or
// is "" while it is unknown.
func attributesOf(held bool, quality string) map[string]string {
	attributes := map[string]string{"source": "phone"}
	if held {
		attributes["hold"] = "yes"
	}
	if quality != "" {
		attributes["quality"] = quality
	}
	return attributes
}

// publishLine shows the room whether the caller is on hold, and the quality of their connection.
func (p *participant) publishLine(ctx context.Context) {
	stats, held, rating := p.call.Line.Stats(), p.call.Line.Status().Held, ""
	quality := sfu.Quality{
		Connected: true, RoundTrip: stats.RoundTrip, Missed: stats.Down.RecentLoss, Lost: stats.Up.RecentLoss,
	}
	p.peer.SetGatewayQuality(quality)
	if stats.Up.Packets > 0 && !held {
		rating = objects.AudioQualityOf(quality)
	}
	attributes := attributesOf(held, rating)
	if maps.Equal(attributes, p.published) {
		return
	}
	if p.seat.Update(ctx, room.Change{Attributes: &attributes}, func(room.Participant) {}) == nil {
		p.published = attributes
	}
}
