package wire

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// Request is one decoded JSON-RPC request or notification.
type Request struct {
	ID     json.RawMessage // verbatim; nil for a notification
	Method string
	Params json.RawMessage // nil if absent
}

// IsNotification reports whether the client expects no response.
func (r Request) IsNotification() bool { return r.ID == nil }

var null = json.RawMessage("null")

// Decode parses one frame. On error, the request carries the ID to respond to, which is null if the frame has none
// (JSON-RPC 2.0, section 5).
func Decode(frame []byte) (Request, *Error) {
	bad := Request{ID: null}
	if !utf8.Valid(frame) || !valid(frame) {
		return bad, badJSON.Error("the frame is not JSON")
	}
	if bytes.TrimLeft(frame, " \t\r\n")[0] == '[' {
		return bad, badRequest.Error("batches are not supported")
	}
	fields := split(frame)
	if fields == nil {
		return bad, badRequest.Error("the frame is not a JSON object")
	}
	req := Request{ID: fields["id"], Params: fields["params"]}
	if req.ID != nil && !validID(req.ID) {
		return bad, badRequest.Error("id is not a string, a number or null")
	}
	replyTo := req
	if replyTo.ID == nil {
		replyTo.ID = null
	}
	if version, ok := jsonString(fields["jsonrpc"]); !ok || version != "2.0" {
		return replyTo, badRequest.Error(`jsonrpc is not "2.0"`)
	}
	var ok bool
	if req.Method, ok = jsonString(fields["method"]); !ok {
		return replyTo, badRequest.Error("method is not a string")
	}
	return req, nil
}

func validID(id json.RawMessage) bool {
	switch id[0] {
	case '{', '[', 't', 'f':
		return false
	}
	return true
}

type response struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Result  any             `json:"result,omitempty"`
	Error   *Error          `json:"error,omitempty"`
}

type notification struct {
	Version string `json:"jsonrpc"`
	Method  string `json:"method"`
	Params  any    `json:"params"`
}

// Encode returns v as one line of JSON. It panics if v cannot be marshaled, which never happens for structs of strings,
// numbers and string maps.
func Encode(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic("jsonrpc: cannot encode message: " + err.Error())
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

// Encoded is a result that is already JSON, split into any number of parts.
type Encoded [][]byte

// Result encodes a success response.
func Result(id json.RawMessage, result any) []byte {
	if encoded, ok := result.(Encoded); ok {
		return slices.Concat(
			slices.Concat(
				[][]byte{[]byte(`{"jsonrpc":"2.0","id":`), id, []byte(`,"result":`)},
				encoded,
				[][]byte{[]byte("}")},
			)...)
	}
	return Encode(response{Version: "2.0", ID: id, Result: result})
}

// Failure encodes an error response.
func Failure(id json.RawMessage, err *Error) []byte {
	return Encode(response{Version: "2.0", ID: id, Error: err})
}

// Notification encodes a notification.
func Notification(method string, params any) []byte {
	return Encode(notification{Version: "2.0", Method: method, Params: params})
}
