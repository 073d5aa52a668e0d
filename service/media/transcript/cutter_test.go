package transcript

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/fakestt"
)

func TestWithheldSpeechBecomesFewGaps(t *testing.T) {
	t.Parallel()
	var got []string
	note := func(kind string, start, length time.Duration) error {
		got = append(got, fmt.Sprintf("%s %.0f-%.0f", kind, start.Seconds(), (start+length).Seconds()))
		return nil
	}
	c := newCutter(0,
		func(u utterance.Utterance) error { return note("speech", u.Start, u.Duration()) },
		func(gap heard) error { return note("gap", gap.Start, gap.withheld) })
	for _, second := range []int{1, 2, 5, 30, 31} {
		c.write(fakestt.Speech(time.Second), time.Duration(second)*time.Second, second > 1 && second < 31)
	}
	c.flush()
	require.Equal(t, []string{"speech 0-1", "gap 1-5", "gap 29-30", "speech 30-31"}, got)
}
