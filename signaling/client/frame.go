package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// notificationPrefix starts the server's notifications. Other layouts are recognized too, but only after a full parse.
const notificationPrefix = `{"jsonrpc":"2.0","method":`

// methodThinned is the one notification that a Client always needs, for [Media.Play].
const (
	methodThinned = "sound_thinned"
	thinnedPrefix = notificationPrefix + `"` + methodThinned + `"`
)

// receive reads a frame. It returns nil for a notification that has no handler, since large rooms send many long ones.
// An encrypted room's keys need them all.
func (c *Client) receive(r io.Reader) ([]byte, error) {
	var b bytes.Buffer
	// joining is read first: a join sets keyed before it clears joining.
	if c.onNotify == nil && c.joining.Load() == nil && c.keyed.Load() == nil {
		switch _, err := io.CopyN(&b, r, int64(len(thinnedPrefix))); {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, err
		case strings.HasPrefix(b.String(), notificationPrefix) && b.String() != thinnedPrefix:
			return nil, nil // the connection skips the rest
		}
	}
	_, err := b.ReadFrom(r)
	return b.Bytes(), err
}

// parse splits a frame into its fields. A `join` response is about 250 KB in a room of 1,000, which encoding/json would
// scan four times, so the result is only delimited here and validated when decoded.
func (r *response) parse(frame []byte) error {
	return eachField(frame, func(name string, value json.RawMessage) error {
		switch name {
		case "id":
			return json.Unmarshal(value, &r.ID)
		case "method":
			return json.Unmarshal(value, &r.Method)
		case "error":
			return json.Unmarshal(value, &r.Error)
		case "params":
			r.Params = value
		case "result":
			r.Result = value
		}
		return nil
	})
}

// Member returns the raw value of a JSON object's field, or nil if it is absent. It does not validate the other fields,
// which may be long.
func Member(object json.RawMessage, name string) (found json.RawMessage, err error) {
	err = eachField(object, func(n string, value json.RawMessage) error {
		if n == name {
			found = value
		}
		return nil
	})
	return found, err
}

// eachField calls yield for each field of a JSON object, stopping at the first error. Names are not unescaped: none in
// the protocol needs it.
func eachField(object []byte, yield func(name string, value json.RawMessage) error) error {
	text := jsonText(object)
	if !text.skip('{') {
		return errors.New("not a JSON object")
	}
	for first := true; !text.skip('}'); first = false {
		if !first && !text.skip(',') {
			return errors.New("unterminated JSON object")
		}
		name := text.value()
		if len(name) < 2 || name[0] != '"' || !text.skip(':') {
			return errors.New("JSON object has a field without a name")
		}
		value := text.value()
		if value == nil {
			return fmt.Errorf("JSON object has no value for %s", name)
		}
		if err := yield(string(name[1:len(name)-1]), value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if len(bytes.TrimLeft(text, jsonSpace)) > 0 {
		return errors.New("trailing data after JSON object")
	}
	return nil
}

const jsonSpace = " \t\r\n"

// jsonText is the unread part of the input.
type jsonText []byte

// skip consumes whitespace and the character, and reports whether it was there.
func (t *jsonText) skip(character byte) bool {
	*t = bytes.TrimLeft(*t, jsonSpace)
	if len(*t) == 0 || (*t)[0] != character {
		return false
	}
	*t = (*t)[1:]
	return true
}

// value consumes the next value, or returns nil if it is incomplete.
func (t *jsonText) value() json.RawMessage {
	text := bytes.TrimLeft(*t, jsonSpace)
	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '{', '[':
			depth++
			continue
		case '}', ']':
			depth--
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			if i >= len(text) {
				return nil
			}
		default: // inside a number or literal, or between values
			if depth > 0 || i+1 < len(text) && strings.IndexByte(jsonSpace+",:}]", text[i+1]) < 0 {
				continue
			}
		}
		if depth < 0 {
			return nil
		}
		if depth == 0 {
			*t = text[i+1:]
			return json.RawMessage(text[: i+1 : i+1])
		}
	}
	return nil
}
