package live

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// captionCluster has a room with its owner node, a speaker's node, and a reader on a third.
type captionCluster struct {
	t              *testing.T
	owner, speaker *Rooms
	reader         *testClient
}

func newCaptionCluster(t *testing.T, c testCluster) captionCluster {
	t.Helper()
	nodes := c.start(t, "a", "b", "c")
	openTea(t, "own", nodes...)
	enterTest(t, nodes[1], "tea", "ada")
	reader := enterTest(t, nodes[2], "tea", "vic")
	announced, err := reader.WatchCaptions(true, nil)
	require.NoError(t, err)
	require.NoError(t, announced(t.Context()))
	time.Sleep(time.Second) // virtual; until every node has the demand
	return captionCluster{t, nodes[0], nodes[1], reader}
}

// send relays a stage of an utterance from the speaker's node.
func (c captionCluster) send(id, stage string) {
	caption := Caption{Utterance: id, Frame: json.RawMessage(`"caption ` + id + " " + stage + `"`)}
	if stage == "pending" {
		caption.Gap = json.RawMessage(`"caption ` + id + ` gap"`)
	}
	tea := c.speaker.find("tea")
	tea.do(func() { tea.features.captions.relay(caption, c.speaker.self) })
}

func (c captionCluster) read() (captions []string) {
	for _, frame := range c.reader.frames() {
		if caption, is := strings.CutPrefix(strings.Trim(frame, `"`), "caption "); is {
			captions = append(captions, caption)
		}
	}
	return captions
}

func (c captionCluster) await(caption string) {
	c.t.Helper()
	wait.Until(c.t, caption, func() bool { return slices.Contains(c.read(), caption) })
}

func TestUnresolvedUtteranceBecomesAGap(t *testing.T) {
	inCluster(t, func(t *testing.T, cluster testCluster) {
		c := newCaptionCluster(t, cluster)
		c.send("1", "pending")
		c.send("1", "text")
		c.send("2", "pending")
		c.await("2 pending")
		_ = c.speaker.nodes.Close(t.Context())
		time.Sleep(2 * utteranceTTL)
		require.Equal(t, []string{"1 pending", "1 text", "2 pending", "2 gap"}, c.read())
	})
}

func TestUtterancesDuringAFailoverArriveOnce(t *testing.T) {
	inCluster(t, func(t *testing.T, cluster testCluster) {
		c := newCaptionCluster(t, cluster)
		c.send("1", "text")
		c.send("2", "pending")
		c.await("2 pending")
		_ = c.owner.nodes.Close(t.Context())
		c.send("2", "text")
		c.send("3", "pending")
		c.send("3", "text")
		time.Sleep(2 * utteranceTTL)
		// A new stream repeats only an utterance's last stage, so "3 pending" arrives if the streams were open by then.
		require.Contains(t, [][]string{
			{"1 text", "2 pending", "2 text", "3 text"},
			{"1 text", "2 pending", "2 text", "3 pending", "3 text"},
		}, c.read())
	})
}

func TestReaderGetsNoWordsFromBeforeTheyJoined(t *testing.T) {
	inCluster(t, func(t *testing.T, cluster testCluster) {
		before := time.Now().Add(-time.Second)
		c := newCaptionCluster(t, cluster)
		tea, now := c.speaker.find("tea"), time.Now()
		for i, spoken := range [][2]time.Time{{before, before}, {before, now}, {now, now}} {
			id := strconv.Itoa(i)
			tea.do(func() {
				tea.features.captions.relay(Caption{
					Utterance: id, Began: spoken[0], Ended: spoken[1],
					Frame:  json.RawMessage(`"caption ` + id + ` text"`),
					Missed: json.RawMessage(`"caption ` + id + ` gap"`),
				}, c.speaker.self)
			})
		}
		c.await("2 text")
		require.Equal(t, []string{"1 gap", "2 text"}, c.read())
	})
}
