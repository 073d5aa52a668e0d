package loadtest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReceiverReportHasLossAndSenderReportDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		newContext := func() *srtp.Context {
			c, err := srtp.CreateContext(make([]byte, 16), make([]byte, 12), srtpProfile)
			require.NoError(t, err)
			return c
		}
		var r reporter
		r.rtpReceived(&rtp.Header{SSRC: 7}, time.Now())
		assert.Nil(t, r.report(1), "before it is enabled")

		r.enable(newContext())
		for _, number := range []uint16{65534, 65535, 1} {
			r.rtpReceived(&rtp.Header{SSRC: 7, SequenceNumber: number}, time.Now())
		}
		senderReport, err := (&rtcp.SenderReport{SSRC: 7, NTPTime: 0xabcd << 16}).Marshal()
		require.NoError(t, err)
		r.rtcpReceived(senderReport, time.Now())
		time.Sleep(2 * time.Second)

		plain, err := newContext().DecryptRTCP(nil, r.report(1), nil)
		require.NoError(t, err)
		var got rtcp.ReceiverReport
		require.NoError(t, got.Unmarshal(plain))
		want := rtcp.ReceptionReport{
			SSRC:               7,
			FractionLost:       64,
			TotalLost:          1,
			LastSequenceNumber: 65537,
			LastSenderReport:   0xabcd,
			Delay:              2 << 16,
		}
		assert.Equal(t, []rtcp.ReceptionReport{want}, got.Reports)
		assert.Nil(t, r.report(1), "without new packets")
	})
}
