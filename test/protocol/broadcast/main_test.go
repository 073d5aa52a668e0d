// Package broadcast tests WHIP, WHEP, listen links and the listen page through the protocol of an in-process server.
package broadcast

import (
	"hubbub/test/helpers/studio"
)

type object = map[string]any

// tea is the room of most tests.
const tea = studio.Room
