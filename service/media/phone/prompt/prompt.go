// Package prompt has the spoken prompts that phone callers hear.
//
// The built-in ones are synthesized from each language's prompts.tsv by scripts/phone-prompts, and are under Hubbub's
// license.
package prompt

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"hubbub/sfu/codec"
	"hubbub/sfu/codec/g722"
	"hubbub/sfu/opus/oggopus"
)

// Rate is the sample rate of prompts, which are mono.
const Rate = g722.Rate

// maxFileSize is about a minute of CD audio.
const maxFileSize = 12 << 20

// Name identifies a prompt. It is also the base name of the file that replaces it.
type Name string

// The prompts.
const (
	EnterPIN        Name = "enter-pin"
	WrongPIN        Name = "wrong-pin"
	TooManyAttempts Name = "too-many-attempts"
	Invited         Name = "invited"
	Joined          Name = "joined"
	Recorded        Name = "recorded"
	Transcribed     Name = "transcribed"
	Broadcast       Name = "broadcast"
	Muted           Name = "muted"
	Unmuted         Name = "unmuted"
	CannotUnmute    Name = "cannot-unmute"
	MayUnmute       Name = "may-unmute"
	HandRaised      Name = "hand-raised"
	HandLowered     Name = "hand-lowered"
	Moved           Name = "moved"
	Locked          Name = "locked"
	Full            Name = "full"
	Refused         Name = "refused"
	Removed         Name = "removed"
	Goodbye         Name = "goodbye"
	Alone           Name = "alone"
	ShuttingDown    Name = "shutting-down"
	SomebodyJoined  Name = "somebody-joined"
	SomebodyLeft    Name = "somebody-left"
	// Language offers its own language to a caller who hears another.
	Language Name = "language"
)

// IsNotice reports whether a prompt tells callers that they are being captured. Such a prompt is never cut short.
func (n Name) IsNotice() bool { return n == Recorded || n == Transcribed || n == Broadcast }

// IsChime reports whether a prompt is a short sound, rather than speech.
func (n Name) IsChime() bool { return n == SomebodyJoined || n == SomebodyLeft }

// The languages of the built-in prompts.
const (
	English = "en"
	Chinese = "zh"
)

//go:embed en/*.opus zh/*.opus
var builtIn embed.FS

// Set has the audio of all prompts. Do not modify it.
type Set map[Name][]float32

// Load is LoadLanguage for English.
func Load(folder string) (Set, error) { return LoadLanguage(English, folder) }

// LoadLanguage returns a language's built-in prompts, with those replaced that have a WAV file in folder, unless that
// is "".
func LoadLanguage(language, folder string) (Set, error) {
	files, err := builtIn.ReadDir(language)
	if err != nil {
		return nil, fmt.Errorf("read built-in prompts: %w", err)
	}
	set := make(Set)
	for _, file := range files {
		set[Name(strings.TrimSuffix(file.Name(), ".opus"))] = nil
	}
	if folder != "" {
		if err := set.replace(folder); err != nil {
			return nil, err
		}
	}
	for name, pcm := range set {
		if pcm != nil {
			continue
		}
		if set[name], err = decode(language + "/" + string(name) + ".opus"); err != nil {
			return nil, fmt.Errorf("read built-in prompt %s: %w", name, err)
		}
	}
	return set, nil
}

func decode(path string) (pcm []float32, err error) {
	file, err := builtIn.ReadFile(path)
	if err != nil {
		return nil, err
	}
	packets, decoder := oggopus.NewReader(bytes.NewReader(file)), codec.NewMonoDecoder(Rate)
	for {
		packet, err := packets.Next()
		if errors.Is(err, io.EOF) {
			return pcm, nil
		}
		if err == nil {
			pcm, err = decoder.Decode(pcm, packet)
		}
		if err != nil {
			return nil, err
		}
	}
}

func (s Set) replace(folder string) error {
	files, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	replaced := 0
	for _, file := range files {
		lower := strings.ToLower(file.Name())
		name, extension := Name(strings.TrimSuffix(lower, filepath.Ext(lower))), filepath.Ext(lower)
		_, known := s[name]
		switch {
		case strings.HasPrefix(lower, ".") || extension != ".wav": // such as the ._ files of macOS
			continue
		case !known:
			return fmt.Errorf("%s is not the name of a prompt, such as %s.wav", file.Name(), EnterPIN)
		}
		if s[name], err = readFile(filepath.Join(folder, file.Name())); err != nil {
			return fmt.Errorf("%s: %w", file.Name(), err)
		}
		if len(s[name]) == 0 && name.IsNotice() {
			return fmt.Errorf("%s is empty, but callers must be notified when they are captured", file.Name())
		}
		if s[name] == nil {
			s[name] = []float32{} // silent, rather than built in
		}
		replaced++
	}
	if replaced == 0 {
		return fmt.Errorf("%s has no WAV files, such as %s.wav", folder, EnterPIN)
	}
	return nil
}

func readFile(path string) ([]float32, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > maxFileSize {
		return nil, errTooLong
	}
	data, err := os.ReadFile(path) //nolint:gosec // the operator names the folder
	if err != nil {
		return nil, err
	}
	return parseWAV(data)
}
