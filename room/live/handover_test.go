package live

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// The successor accepts the room, but its response is late.
func TestHandoverWithUnknownOutcomeLeavesOneOwner(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana, ben := openTea(t, "ana", nodes...), enterTest(t, nodes[1], "tea", "ben")
		synctest.Wait()
		c.Mute("b")
		time.AfterFunc(offerTimeout/2, func() { c.Mute("") })
		nodes[0].HandOver(t.Context(), false)
		assert.Equal(t, []int{1, 2}, []int{ana.say(t, "one"), ben.say(t, "two")})
		assert.True(t, nodes[1].find("tea").isOwn())
	})
}

func TestOwnerResumesIfSuccessorStaysSilent(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana := openTea(t, "ana", nodes...)
		enterTest(t, nodes[1], "tea", "ben")
		synctest.Wait()
		c.Split(map[string]int{"b": 1})
		nodes[0].HandOver(t.Context(), false)
		assert.Equal(t, 1, ana.say(t, "one"))
	})
}

func TestRoomIsNotHandedToFollowerThatLacksEntries(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana := openTea(t, "ana", nodes...)
		enterTest(t, nodes[1], "tea", "ben")
		synctest.Wait()
		r := nodes[0].find("tea")
		c.Pause("b", 600*time.Millisecond)
		assert.Equal(t, 1, ana.say(t, "one"))
		go nodes[0].HandOver(t.Context(), false)
		synctest.Wait()
		assert.True(t, r.isOwn() && r.isHandingOver(), "while the follower lags")
		nodes[0].HandOver(t.Context(), false)
		assert.False(t, r.isOwn(), "after it has caught up")
		assert.Equal(t, 2, ana.say(t, "two"))
	})
}
