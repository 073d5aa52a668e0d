package accounts

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/task"
	"hubbub/room/live"
)

// fakeClient records its notifications.
type fakeClient struct {
	live.Client

	disconnected bool
	frames       []string
}

func (p *fakeClient) Connected() bool     { return !p.disconnected }
func (p *fakeClient) Notify(frame []byte) { p.frames = append(p.frames, string(frame)) }

func TestProfileChangeNotifiesWatchers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newProfileWatchers(t.Context(), task.NewGroup(&task.Guard{}))
		reader, other, gone := new(fakeClient), new(fakeClient), &fakeClient{disconnected: true}
		s.add(live.NewSeat("reader", reader, live.Origin{}), []string{"ada", "bea", "ada"})
		s.add(live.NewSeat("other", other, live.Origin{}), []string{"bea"})
		s.add(live.NewSeat("gone", gone, live.Origin{}), []string{"ada"})
		s.publish(personObject{ID: "ada", Picture: "/v1/pictures/1"})
		synctest.Wait()
		require.Len(t, reader.frames, 1)
		require.JSONEq(t, `{"jsonrpc": "2.0", "method": "person", "params": {"person": {"id": "ada", "name": "", "account": false, "picture": "/v1/pictures/1"}}}`, reader.frames[0])
		require.Empty(t, append(other.frames, gone.frames...))
		require.Len(t, s.bySeat, 2)

		// Rapid changes are coalesced into the latest state.
		for i := range 1000 {
			s.publish(personObject{ID: "ada", About: fmt.Sprint(i)})
		}
		time.Sleep(3 * notifyInterval)
		synctest.Wait()
		require.Len(t, reader.frames, 2)
		require.Contains(t, reader.frames[1], `"about":"999"`)
		require.Nil(t, s.changed, "the goroutine has ended")
	})
}

func TestProfileWatchersAreBounded(t *testing.T) {
	t.Parallel()
	s := newProfileWatchers(t.Context(), nil)
	seat := live.NewSeat("reader", new(fakeClient), live.Origin{})
	for i := range 3 * maxWatched {
		s.add(seat, []string{fmt.Sprint(i)})
	}
	require.Len(t, s.bySeat[seat], maxWatched)
	for i := range 1000 {
		s.add(live.NewSeat(fmt.Sprint(i), &fakeClient{disconnected: true}, live.Origin{}), []string{"ada"})
	}
	require.Less(t, len(s.bySeat), 200, "no state is retained for disconnected clients")
}
