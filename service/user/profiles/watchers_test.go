package profiles

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/internal/task"
	"hubbub/service/user/accounts/accountdb"
)

// fakeSeat records its notifications.
type fakeSeat struct {
	caller.Seat

	disconnected bool
	frames       []string
}

func (s *fakeSeat) Connected() bool     { return !s.disconnected }
func (s *fakeSeat) Notify(frame []byte) { s.frames = append(s.frames, string(frame)) }

func TestProfileChangeNotifiesWatchers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := NewWatchers(t.Context(), task.NewGroup(&task.Guard{}))
		reader, other, gone := new(fakeSeat), new(fakeSeat), &fakeSeat{disconnected: true}
		s.add(reader, []string{"ada", "bea", "ada"})
		s.add(other, []string{"bea"})
		s.add(gone, []string{"ada"})
		s.Publish(accountdb.Account{User: "ada", Avatar: "1"})
		synctest.Wait()
		require.Len(t, reader.frames, 1)
		require.JSONEq(
			t,
			`{"jsonrpc": "2.0", "method": "person", "params": {"person": {"id": "ada", "name": "", "account": true, "picture": "/v1/pictures/1"}}}`,
			reader.frames[0],
		)
		require.Empty(t, append(other.frames, gone.frames...))
		require.Len(t, s.bySeat, 2)

		// Rapid changes are coalesced into the latest state.
		for i := range 1000 {
			s.Publish(accountdb.Account{User: "ada", About: fmt.Sprint(i)})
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
	s := NewWatchers(t.Context(), nil)
	seat := new(fakeSeat)
	for i := range 3 * maxWatched {
		s.add(seat, []string{fmt.Sprint(i)})
	}
	require.Len(t, s.bySeat[seat], maxWatched)
	for range 1000 {
		s.add(&fakeSeat{disconnected: true}, []string{"ada"})
	}
	require.Less(t, len(s.bySeat), 200, "no state is retained for disconnected clients")
}
