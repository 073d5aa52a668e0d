//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"hubbub/cmd/internal/loadtest"
	"hubbub/internal/task"
	"hubbub/signaling/client"
)

// recorderKey is the API secret for the host who starts the recording.
const recorderKey = "a key that only this program and its server know"

// recordingFlags make the server accept that key as well as guests.
var recordingFlags = []string{"--api-key=bench:" + recorderKey, "--allow-guests"}

// measureRecording measures the same room before and during recording, so that both results come from the same process
// and minute.
func measureRecording(ctx context.Context, b *bench, name string, s *scenario, run uint64) (f figures, err error) {
	plan := s.plan
	plan.Seed = run
	err = b.withTarget(ctx, name, s, plan, func(t *target, g *loadtest.Generator) error {
		if _, err := t.join(ctx, g, loadtest.Pace{Concurrency: maxConcurrentJoins}); err != nil {
			return err
		}
		plain, err := b.measureForwarding(ctx, t, g, plan)
		if err != nil {
			return err
		}
		host, err := t.record(ctx)
		if err != nil {
			return fmt.Errorf("record a room: %w", err)
		}
		defer host.Abort()
		if err := task.Sleep(ctx, speechPause); err != nil {
			return err
		}
		g.StartMeasuring()
		cost, err := t.costOf(ctx, b.duration)
		heard := g.StopMeasuring()
		if err != nil || heard.Packets == 0 {
			return errors.Join(err, errors.New("no audio received"))
		}
		recorded := float64(cost.target.Nanoseconds()) / 1000 / float64(heard.Packets)
		f = figures{
			cpuUnrecorded: plain[cpuPerPacket], cpuRecorded: recorded, timesUnrecorded: recorded / plain[cpuPerPacket],
			othersShare: max(plain[othersShare], 100*cost.others.Seconds()/cost.elapsed.Seconds()),
		}
		return nil
	})
	return f, err
}

// record makes the target's only room persistent and starts recording it. The caller closes the connection.
func (t *target) record(ctx context.Context) (*client.Client, error) {
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub":    "host",
		"name":   "Host",
		"exp":    time.Now().Add(time.Hour).Unix(),
		"hubbub": map[string]any{"room": "*", "role": "host", "admin": true, "list": true},
	})
	token.Header["kid"] = "bench"
	signed, err := token.SignedString([]byte(recorderKey))
	if err != nil {
		return nil, err
	}
	host, err := client.Dial(ctx, "ws"+strings.TrimPrefix(strings.TrimSuffix(t.url, "/"), "http")+"/v1/signal",
		client.Options{})
	if err != nil {
		return nil, err
	}
	err = func() error {
		if _, err := host.Connect(ctx, client.ConnectParams{Token: signed}); err != nil {
			return err
		}
		rooms, err := host.WatchRooms(ctx, false)
		if err != nil || len(rooms) != 1 {
			return errors.Join(err, fmt.Errorf("expected 1 room but got %d", len(rooms)))
		}
		if _, err := host.MakeRoom(ctx, rooms[0].Name, client.RoomSettings{}); err != nil {
			return err
		}
		if _, err := host.Join(ctx, client.JoinParams{Room: rooms[0].Name}); err != nil {
			return err
		}
		return host.Record(ctx, true)
	}()
	if err != nil {
		host.Abort()
		return nil, err
	}
	return host, nil
}
