package transcript

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
)

// fakeFiles fails each lookup with err, if that is set.
type fakeFiles struct {
	Files

	err error
}

func (f fakeFiles) Get(context.Context, string) (filedb.Stored, error) {
	return filedb.Stored{Owner: "ada", File: filedb.File{Recording: &filedb.Recording{
		Speakers: []filedb.Speaker{{}},
	}}}, f.err
}

func TestAudioOfDeletedRecordingIsNotSent(t *testing.T) {
	t.Parallel()
	run := jobRun{Config: Config{
		Files: fakeFiles{err: filedb.ErrNotFound},
		Transcribe: func(context.Context, quota.Key, []int16, stt.Hints) (string, error) {
			t.Error("audio was sent")
			return "", nil
		},
	}}
	require.ErrorIs(t, run.add(t.Context(), utterance.Utterance{}), filedb.ErrNotFound)
}

func TestOutageSkipsNothing(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnauthorized, http.StatusNotFound, http.StatusTooManyRequests} {
		refusal := &stt.ResponseError{Status: status}
		run := jobRun{Config: Config{
			Files:      fakeFiles{},
			Transcribe: func(context.Context, quota.Key, []int16, stt.Hints) (string, error) { return "", refusal },
		}}
		require.ErrorIs(t, run.add(t.Context(), utterance.Utterance{}), refusal)
	}
}

func TestUtteranceBeyondTheStartersQuotaIsNotSkipped(t *testing.T) {
	t.Parallel()
	spent := new(stt.QuotaError)
	run := jobRun{Config: Config{
		Files: fakeFiles{},
		Transcribe: func(_ context.Context, key quota.Key, _ []int16, _ stt.Hints) (string, error) {
			require.Equal(t, quota.Key{User: "ada"}, key)
			return "", spent
		},
	}}
	require.ErrorIs(t, run.add(t.Context(), utterance.Utterance{}), spent)
}

func TestHungUtteranceIsGivenUpWithinATimeSlice(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		run := jobRun{Config: Config{
			Files: fakeFiles{},
			Transcribe: func(ctx context.Context, _ quota.Key, _ []int16, _ stt.Hints) (string, error) {
				<-ctx.Done()
				return "", ctx.Err()
			},
		}}
		began, u := time.Now(), heard{}
		_, err := run.request(t.Context(), &u)
		require.NoError(t, err, "it is no outage")
		require.ErrorIs(t, u.err, context.DeadlineExceeded)
		require.Less(t, time.Since(began), timeSlice)
	})
}
