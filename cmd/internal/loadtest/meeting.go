package loadtest

import (
	"context"
	"encoding/json"
	"fmt"

	"hubbub/signaling/client"
)

// allLayers has one bit for each layer of a camera in a meeting.
const allLayers = 1<<simulcastLayers - 1

// Watch has each participant of a meeting choose its videos, once all have joined. It does nothing for other plans, or
// with a server that lacks the method.
func (g *Generator) Watch(ctx context.Context) error {
	if !g.plan.isMeeting() {
		return nil
	}
	for _, p := range g.participants {
		var videos []client.WatchedVideo
		height := largeHeight
		for _, number := range g.plan.tiles(p.number) {
			id := g.participants[number].id
			videos = append(videos, client.WatchedVideo{Participant: id, Source: "camera", MaxHeight: height})
			height = thumbnailHeight
		}
		err := p.client.Watch(ctx, videos)
		if err != nil && client.Code(err) != client.CodeMethodNotFound {
			return fmt.Errorf("participant %d cannot watch: %w", p.number, err)
		}
	}
	return nil
}

// tiles returns the participants that a viewer in a meeting displays, the large one first. The thumbnails are those who
// follow the viewer in the room, so that every camera has viewers.
func (p Plan) tiles(viewer int) []int {
	first := viewer - p.index(viewer)
	large := first
	if viewer == first {
		large++
	}
	tiles := []int{large}
	for i := 1; len(tiles) < p.Video.Tiles; i++ {
		if number := first + p.index(viewer+i); number != large {
			tiles = append(tiles, number)
		}
	}
	return tiles
}

// followLayers switches the camera's layers as the server requests.
func (p *participant) followLayers(n client.Notification) {
	var event client.LayersEvent
	if n.Method != "layers" || n.Decode(&event) != nil || event.Source != "camera" {
		return
	}
	unwanted := uint32(allLayers)
	for _, index := range event.Wanted {
		unwanted &^= 1 << uint(index)
	}
	p.unwanted.Store(unwanted)
}

func readParticipantID(joined json.RawMessage) (string, error) {
	var result struct{ Participant client.Participant }
	if err := json.Unmarshal(joined, &result); err != nil {
		return "", fmt.Errorf("decode join result: %w", err)
	}
	return result.Participant.ID, nil
}
