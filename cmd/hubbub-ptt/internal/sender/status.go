package sender

import (
	"errors"

	"hubbub/cmd/internal/remote"
)

// status reports changes of the connection, and each refusal once.
type status struct {
	report    func(string)
	server    string
	failures  int // in a row
	connected bool
	revoked   bool
	refusal   string
	// warnedOpen is set from a press that has found an open microphone until one that has not.
	warnedOpen bool
	// warnedWhisper is set from a failure of the whisper key until it is released.
	warnedWhisper bool
}

func (s *status) update(action remote.Action, response result) {
	if errors.Is(response.err, ErrRevoked) {
		s.revoked = true
		return
	}
	if response.failed() {
		s.failures++
		if s.failures == 2 {
			s.connected = false
			s.report("Reconnecting: " + response.err.Error() + ".")
		}
		return
	}
	s.failures = 0
	if !s.connected {
		s.connected = true
		s.report("Connected to " + s.server + ".")
	}
	switch {
	case action == remote.Release || action == remote.EndWhisper || action == remote.Set:
	case response.err != nil && response.err.Error() != s.refusal:
		s.refusal = response.err.Error()
		s.report("Refused: " + s.refusal + ".")
	case response.err == nil && action != remote.Check:
		s.refusal = ""
	}
}

// whisperFailed warns a user who believes that the room does not hear them.
func (s *status) whisperFailed() {
	if !s.warnedWhisper {
		s.report("\aThe whisper key does not work right now. The room may hear you.")
	}
	s.warnedWhisper = true
}

// pressed warns a user who believes that they are heard only while they hold the key.
func (s *status) pressed(before *remote.State) {
	if before == nil {
		return
	}
	isOpen := !before.Muted && before.InputMode != "" && before.InputMode != remote.PushToTalk
	if isOpen && !s.warnedOpen {
		s.report("\aYour microphone is open without the key. In Hubbub, set Input mode to Push to talk.")
	}
	s.warnedOpen = isOpen
}
