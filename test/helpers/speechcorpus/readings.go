package speechcorpus

import (
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"path"
	"regexp"
)

const promptTexts = "usr/share/doc/asterisk-core-sounds-en/core-sounds-en.txt.gz"

var (
	// Prompts with digits are left out, since a number can be written in several ways.
	promptLine   = regexp.MustCompile(`(?m)^(?P<name>conf-[a-z]+): (?P<text>[A-Z][A-Za-z ,.!]{30,})$`)
	librivoxLine = regexp.MustCompile(`(?m)^<s> (?P<text>.*) </s> \((?P<name>.*)\)$`)
)

// Reading is clean English speech with its text, as its publisher has written that down.
type Reading struct {
	Text     string
	Original []float32
	Received []float32 // after Opus, between two pauses
}

// Readings returns sentences of two speakers. The error is fs.ErrNotExist if some are missing below root.
func Readings(root fs.FS) ([]Reading, error) {
	novel, novelErr := fs.ReadFile(root, sphinx+"librivox/transcription")
	announcements, announcementsErr := readGzip(root, promptTexts)
	if err := errors.Join(novelErr, announcementsErr); err != nil {
		return nil, err
	}
	first, firstErr := readings(root, librivoxLine, string(novel), sphinx+"librivox", ".wav")
	second, secondErr := readings(root, promptLine, announcements, prompts+"en_US_f_Allison", ".g722")
	return append(first, second...), errors.Join(firstErr, secondErr)
}

// readings loads the recording of each line of a list.
func readings(root fs.FS, line *regexp.Regexp, list, folder, extension string) (all []Reading, err error) {
	for _, match := range line.FindAllStringSubmatch(list, -1) {
		content, err := fs.ReadFile(root, path.Join(folder, match[line.SubexpIndex("name")]+extension))
		if err != nil {
			return nil, err
		}
		original := decode(extension, content)
		padded := make([]float32, len(original)+2*Rate)
		copy(padded[Rate:], original)
		received, err := throughOpus(padded)
		if err != nil {
			return nil, err
		}
		all = append(all, Reading{Text: match[line.SubexpIndex("text")], Original: original, Received: received})
	}
	return all, nil
}

func readGzip(root fs.FS, name string) (string, error) {
	file, err := root.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close() //nolint:errcheck // it was only read
	content, err := gzip.NewReader(file)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(content)
	return string(text), err
}
