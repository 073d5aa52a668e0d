package transcript

import (
	"context"
	"fmt"
	"strings"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
)

// gapText is the text of a gap, for downloads and for clients that do not know gaps.
const gapText = "[not transcribed]"

// Reader reads and formats stored transcripts. It works without a speech-to-text service, so transcripts stay
// available after that is switched off.
type Reader struct {
	DB *storage.DB
}

// Lines returns a recording's transcript so far, in order of time.
func (r Reader) Lines(ctx context.Context, file string) (lines []filedb.Line, err error) {
	lines, err = postdb.TranscriptLines(ctx, r.DB, file)
	for i := range lines {
		if lines[i].Gap {
			lines[i].Text = gapText
		}
	}
	return lines, err
}

// WebVTT formats a transcript with a voice span for each line (https://www.w3.org/TR/webvtt1/#webvtt-cue-voice-span).
func (Reader) WebVTT(of *filedb.Recording, lines []filedb.Line) []byte {
	escape := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace
	b := []byte("WEBVTT\n")
	for _, l := range lines {
		b = fmt.Appendf(b, "\n%s.%03d --> %s.%03d\n<v %s>%s\n",
			clockTime(l.Start), l.Start%1000, clockTime(l.End), l.End%1000, escape(of.Speakers[l.Speaker].User.Name),
			escape(l.Text))
	}
	return b
}

// PlainText formats a transcript with the time and the speaker before each line.
func (Reader) PlainText(of *filedb.Recording, lines []filedb.Line) (b []byte) {
	for _, l := range lines {
		b = fmt.Appendf(b, "[%s] %s: %s\n", clockTime(l.Start), of.Speakers[l.Speaker].User.Name, l.Text)
	}
	return b
}

func clockTime(ms int64) string {
	return fmt.Sprintf("%02d:%02d:%02d", ms/3_600_000, ms/60_000%60, ms/1000%60)
}
