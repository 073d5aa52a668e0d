package chat

import (
	"os"
	"strings"
	"unsafe"
)

// hideArgument overwrites a secret in the command line, which other users read through ps. On Linux, os.Args are the
// bytes that /proc/PID/cmdline shows (goargs in the Go runtime does not copy them). Substrings of os.Args change too,
// so the secret must not be one.
func hideArgument(secret string) {
	for _, argument := range os.Args {
		if at := strings.Index(argument, secret); at >= 0 {
			bytes := unsafe.Slice(unsafe.StringData(argument), len(argument)) //nolint:gosec // see above
			copy(bytes[at:], strings.Repeat("x", len(secret)))
		}
	}
}
