// Package caption tests live captions and transcripts through the protocol of an in-process server, with a fake
// speech-to-text engine.
package caption

import (
	"hubbub/test/helpers/studio"
)

type object = map[string]any

// tea is the room of most tests.
const tea = studio.Room
