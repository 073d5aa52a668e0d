package onlineusers

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLargeUserListIsCached(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ online, made int }{{cacheThreshold - 1, 10}, {cacheThreshold, 2}} {
		synctest.Test(t, func(t *testing.T) {
			var r onlineList
			made := 0
			for range 10 {
				answer, err := r.read(func() ([]onlineObject, error) {
					made++
					return make([]onlineObject, c.online), nil
				})
				require.NoError(t, err)
				require.NotEmpty(t, answer)
				time.Sleep(cacheTTL / 5)
			}
			require.Equal(t, c.made, made, fmt.Sprint(c.online, " people"))
		})
	}
}
