package phone

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/service/media/phone/prompt"
)

func TestCallersHearNoStormOfChimes(t *testing.T) {
	t.Parallel()
	p, now := newPresence(), time.Now()
	hear := func(present string, want ...prompt.Name) {
		t.Helper()
		assert.Equal(t, want, p.observe(now, strings.Fields(present)), present)
	}
	hear("me a")
	hear("me a b c", prompt.SomebodyJoined)
	hear("me a b c")
	hear("me a b d", prompt.SomebodyLeft, prompt.SomebodyJoined)
	hear("me a", prompt.SomebodyLeft)
	hear("me a b")
	hear("me", prompt.Alone)
	hear("me")
	hear("me a", prompt.SomebodyJoined)
	now = now.Add(time.Minute)
	assert.Empty(t, p.observe(now, nil), "the room has become large")
	hear("me a b")
	hear("me a", prompt.SomebodyLeft)
}
