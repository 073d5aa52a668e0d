package client

import (
	"bytes"
	"encoding/json"
	"errors"

	"hubbub/internal/keylink"
)

// ErrKeyLink is returned, before anything is sent, for a request that holds the key of an end-to-end encrypted room:
// in a link, however encoded, or a key that this process has used. [Options] and [HTTP] have AllowKeyLinks to permit it.
var ErrKeyLink = errors.New(
	"it would give the server the key of an end-to-end encrypted room; to permit that, set AllowKeyLinks",
)

// StripKeyLinks removes the room keys from text, so that it can be sent. The rest of each link stays.
func StripKeyLinks(text string) string { return keylink.Strip(text, keylink.Known()...) }

// checkTexts returns [ErrKeyLink] if one of the texts holds a key.
func checkTexts(texts ...string) error {
	known := keylink.Known()
	for _, text := range texts {
		if keylink.Contains(text, known...) {
			return ErrKeyLink
		}
	}
	return nil
}

// checkJSON is checkTexts for each string in data, or for all of it if it is not JSON.
func checkJSON(data []byte) error {
	if !json.Valid(data) {
		return checkTexts(string(data))
	}
	var texts []string
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber() // no number is out of range
	for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
		if text, ok := token.(string); ok {
			texts = append(texts, text)
		}
	}
	return checkTexts(texts...)
}
