package phone

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

func TestCallersHearSoundboardClips(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.join("+15550101234")
	c.wantTones(studio.HostTone)
	from := c.Frames()
	require.NoError(t, o.host.PlaySound(t.Context(), "bell"))
	wait.Until(t, "the clip on the phone", func() bool {
		time.Sleep(20 * time.Millisecond)
		return slices.ContainsFunc(c.Heard(c.Frames()-from), func(frame []byte) bool {
			return sipphone.Amplitude(frame, tone.BellOvertone) > 0.03
		})
	})
}
