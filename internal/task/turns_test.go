package task_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/task"
)

func TestTurnsGoByUrgencyAndThenByArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := task.NewTurns(1, time.Hour)
		done, err := turns.Take(t.Context(), task.Normal)
		require.NoError(t, err)
		var order []int
		for i, urgency := range []task.Urgency{task.Background, task.Normal, task.Urgent, task.Normal} {
			go func() {
				done, err := turns.Take(t.Context(), urgency)
				assert.NoError(t, err)
				order = append(order, i)
				done()
				done()
			}()
			synctest.Wait()
		}
		assert.Empty(t, order)
		done()
		synctest.Wait()
		assert.Equal(t, []int{2, 1, 3, 0}, order)
	})
}

func TestTurnEndsWithItsLeaseAndIsNotGivenToWhoHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns, began := task.NewTurns(1, time.Second), time.Now()
		_, err := turns.Take(t.Context(), task.Normal)
		require.NoError(t, err)
		impatient, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		_, err = turns.Take(impatient, task.Urgent)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		done, err := turns.Take(t.Context(), task.Normal)
		require.NoError(t, err)
		done()
		assert.Equal(t, time.Second, time.Since(began))
	})
}

func TestTickersTickTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		time.Sleep(300 * time.Millisecond)
		var ticks []string
		task.Every(ctx, 7*time.Second, func() { ticks = append(ticks, time.Now().Format("05.000")) })
		assert.Equal(t, []string{"07.000", "14.000"}, ticks)
	})
}
