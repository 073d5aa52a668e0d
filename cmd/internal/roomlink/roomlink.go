// Package roomlink reads the fragment of the links that the web app makes.
package roomlink

import "strings"

// Parse returns the credential in a link's fragment, and whether the link has the key of an end-to-end encrypted room.
// The key is never part of the credential, which is sent to the server.
func Parse(fragment string) (credential string, hasKey bool) {
	for part := range strings.SplitSeq(fragment, "&") {
		if strings.HasPrefix(part, "k=") {
			hasKey = true
		} else {
			credential = strings.TrimPrefix(part, "token=")
		}
	}
	return credential, hasKey
}
