package transcript

import (
	"time"

	"hubbub/service/media/caption/utterance"
)

// Withheld utterances form one gap across pauses up to maxGapPause, so that a song does not fill the transcript. The
// gap ends at maxGap, because storing it renews the job's claim.
const maxGapPause, maxGap = 10 * time.Second, 5 * time.Minute

// segmenter is the part of [utterance.Segmenter] that a cutter needs.
type segmenter interface {
	Position() time.Duration
	Write(pcm []float32)
	Skip(d time.Duration)
	Flush()
}

// cutter cuts a track into utterances, and into gaps for speech that must not go to the service.
type cutter struct {
	segmenter segmenter
	onSpeech  func(utterance.Utterance) error
	onGap     func(heard) error
	withheld  bool  // the audio in the segmenter
	gap       heard // the open one, unless its length is 0
	err       error // of a callback, after which neither is called
}

func newCutter(track int, onSpeech func(utterance.Utterance) error, onGap func(heard) error) *cutter {
	c := &cutter{onSpeech: onSpeech, onGap: onGap, gap: heard{track: track}}
	c.segmenter = utterance.NewSegmenter(c.emit)
	return c
}

// write adds audio that ends at a position in the track.
func (c *cutter) write(pcm []float32, end time.Duration, withheld bool) {
	if len(pcm) == 0 {
		return
	}
	if withheld != c.withheld {
		c.flush()
		c.withheld = withheld
	}
	c.segmenter.Skip(end - c.segmenter.Position() - time.Duration(len(pcm))*time.Second/utterance.Rate)
	c.segmenter.Write(pcm)
}

func (c *cutter) flush() {
	c.segmenter.Flush()
	c.endGap()
}

func (c *cutter) emit(u utterance.Utterance) {
	if !c.withheld {
		if c.err == nil {
			c.err = c.onSpeech(u)
		}
		return
	}
	if u.Start-c.gap.Start-c.gap.withheld > maxGapPause || c.gap.withheld >= maxGap {
		c.endGap()
	}
	if c.gap.withheld == 0 {
		c.gap.Start = u.Start
	}
	c.gap.withheld = u.Start + u.Duration() - c.gap.Start
}

func (c *cutter) endGap() {
	if c.gap.withheld > 0 && c.err == nil {
		c.err = c.onGap(c.gap)
	}
	c.gap.withheld = 0
}
