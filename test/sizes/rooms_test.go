package sizes_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// crowd puts two clients in each room, all subscribed to the room list. notified counts their notifications.
func crowd(b *testing.B, s *instance, rooms int) (all []*client.Client, notified *atomic.Int64) {
	b.Helper()
	notified = new(atomic.Int64)
	for i := range 2 * rooms {
		c := s.connect(b, client.ConnectParams{Name: fmt.Sprint("Guest ", i)}, func(n client.Notification) {
			if n.Method == "rooms" {
				notified.Add(1)
			}
		})
		_, err := c.Join(s.ctx, client.JoinParams{Room: fmt.Sprint("room", i/2)})
		require.NoError(b, err)
		_, err = c.WatchRooms(s.ctx, true)
		require.NoError(b, err)
		all = append(all, c)
	}
	return all, notified
}

// BenchmarkRooms measures a server with many active rooms.
func BenchmarkRooms(b *testing.B) {
	for _, n := range []int{50, 500} {
		b.Run(fmt.Sprint("rooms=", n), func(b *testing.B) {
			s := prepare(b, "", func(data) {}).serve(b)
			all, notified := crowd(b, s, n)
			s.measure(b, "list", 10, func(b *testing.B) {
				rooms, err := all[0].Rooms(s.ctx)
				require.NoError(b, err)
				require.Len(b, rooms, n)
			})
			s.measure(b, "come_and_watch", 20, func(b *testing.B) {
				c := s.connect(b, client.ConnectParams{Name: "Somebody"}, nil)
				_, err := c.WatchRooms(s.ctx, true)
				require.NoError(b, err)
				require.NoError(b, c.Leave())
			})
			time.Sleep(2 * time.Second) // until the join notifications stop
			s.measure(b, "a_second_without_news", 10, func(*testing.B) { time.Sleep(time.Second) })
			guest := s.connect(b, client.ConnectParams{Name: "Somebody"}, nil)
			s.measure(b, "a_second_with_somebody_who_comes", 5, func(b *testing.B) {
				before := notified.Load()
				_, err := guest.Join(s.ctx, client.JoinParams{Room: "room7"})
				require.NoError(b, err)
				require.Eventually(b, func() bool { return notified.Load() == before+int64(len(all)) }, wait.Timeout,
					10*time.Millisecond)
				require.NoError(b, guest.LeaveRoom(s.ctx))
				require.Eventually(b, func() bool { return notified.Load() == before+2*int64(len(all)) }, wait.Timeout,
					10*time.Millisecond)
			})
		})
	}
}

// BenchmarkTalk measures a room with constant chat: 5,000 messages represent an hour.
func BenchmarkTalk(b *testing.B) {
	for _, n := range []int{20, 200} {
		b.Run(fmt.Sprint("people=", n), func(b *testing.B) {
			s := prepare(b, "", func(data) {}).serve(b)
			tea, err := s.asOwner(b).MakeRoom(s.ctx, "tea", client.RoomSettings{})
			require.NoError(b, err)
			var notified atomic.Int64
			all := make([]*client.Client, n)
			for i := range all {
				all[i] = s.connect(b, client.ConnectParams{Name: fmt.Sprint("Guest ", i)}, func(n client.Notification) {
					if strings.Contains(string(n.Params), `"text":"text `) {
						notified.Add(1)
					}
				})
				_, err := all[i].Join(s.ctx, client.JoinParams{Room: "tea"})
				require.NoError(b, err)
				_, err = all[i].OpenConversation(s.ctx, client.OpenParams{Room: "tea"})
				require.NoError(b, err)
			}
			const texts = 5000
			s.measure(b, "an_hour_of_5000_texts", 1, func(b *testing.B) {
				for i := range texts {
					_, err := all[i%n].Post(
						s.ctx,
						client.PostParams{Conversation: tea.Conversation, Text: fmt.Sprint("text ", word(uint64(i)))},
					)
					require.NoError(b, err)
				}
				require.Eventually(b, func() bool { return notified.Load() == texts*int64(n-1) }, wait.Timeout,
					10*time.Millisecond)
			})
			var raw json.RawMessage
			s.measure(b, "come_into_the_room", 20, func(b *testing.B) {
				c := s.connect(b, client.ConnectParams{Name: "Somebody"}, nil)
				require.NoError(b, c.Call(s.ctx, "join", client.JoinParams{Room: "tea"}, &raw))
				require.NoError(b, c.Leave())
			})
		})
	}
}
