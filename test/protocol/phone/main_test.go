// Package phone tests dial-in and dial-out through the protocol of an in-process server, with SIP phones.
package phone

import (
	"hubbub/test/helpers/studio"
)

type object = map[string]any

// tea is the room of most tests.
const tea = studio.Room
