// Package recording tests recordings through the protocol of an in-process server.
package recording

import (
	"hubbub/test/helpers/studio"
)

type object = map[string]any

// tea is the room of most tests.
const tea = studio.Room
