// Package prompt has the spoken prompts that phone callers hear.
//
// The built-in ones are synthesized from en/prompts.tsv by scripts/phone-prompts, and are under Hubbub's license.
package prompt

import (
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"hubbub/sfu/codec/g722"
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
)

// IsNotice reports whether a prompt tells callers that they are being captured. Such a prompt is never cut short.
func (n Name) IsNotice() bool { return n == Recorded || n == Transcribed || n == Broadcast }

//go:embed en/*.g722
var builtIn embed.FS

// Set has the audio of all prompts. Do not modify it.
type Set map[Name][]float32

// Load returns the built-in prompts, with those replaced that have a WAV file in folder, unless that is "".
func Load(folder string) (Set, error) {
	set := make(Set)
	files, err := builtIn.ReadDir("en")
	if err != nil {
		return nil, fmt.Errorf("read built-in prompts: %w", err)
	}
	for _, file := range files {
		codes, err := builtIn.ReadFile("en/" + file.Name())
		if err != nil {
			return nil, fmt.Errorf("read built-in prompts: %w", err)
		}
		pcm := make([]float32, 0, 2*len(codes))
		for _, sample := range new(g722.Decoder).Decode(nil, codes) {
			pcm = append(pcm, float32(sample)/(1<<15))
		}
		set[Name(strings.TrimSuffix(file.Name(), ".g722"))] = pcm
	}
	if folder == "" {
		return set, nil
	}
	return set, set.replace(folder)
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
