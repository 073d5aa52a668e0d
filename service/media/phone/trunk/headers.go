package trunk

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/line"
)

const sdpType = "application/sdp"

// valuesOf returns the values of the headers with any of the names, which are a long and a compact form.
func valuesOf(m sip.Message, names ...string) (values []string) {
	for _, name := range names {
		for _, h := range m.GetHeaders(name) {
			values = append(values, h.Value())
		}
	}
	return values
}

func firstOf(m sip.Message, names ...string) string {
	if values := valuesOf(m, names...); len(values) > 0 {
		return strings.TrimSpace(values[0])
	}
	return ""
}

// tokensOf returns the items of a list header in lower case.
func tokensOf(m sip.Message, names ...string) []string {
	return strings.FieldsFunc(strings.ToLower(strings.Join(valuesOf(m, names...), ",")),
		func(r rune) bool { return r == ',' || r == ';' || r <= ' ' })
}

// describeUs adds the headers of a message that creates or refreshes a dialog. sdp may be nil.
func describeUs(m sip.Message, contact *sip.ContactHeader, sdp []byte) {
	m.AppendHeader(contact)
	m.AppendHeader(sip.NewHeader("Allow", "INVITE, ACK, CANCEL, BYE, OPTIONS, UPDATE, INFO"))
	m.AppendHeader(sip.NewHeader("Supported", "timer"))
	if sdp != nil {
		m.AppendHeader(new(sip.ContentTypeHeader(sdpType)))
		m.SetBody(sdp)
	}
}

// sdpIn returns a message's session description, or nil. Carriers may send it as one of several parts (RFC 5621).
func sdpIn(m sip.Message) []byte {
	kind, parameters, _ := mime.ParseMediaType(firstOf(m, "Content-Type", "c")) // kind is empty if malformed
	if kind == sdpType && len(m.Body()) > 0 {
		return m.Body()
	}
	if !strings.HasPrefix(kind, "multipart/") {
		return nil
	}
	parts := multipart.NewReader(bytes.NewReader(m.Body()), parameters["boundary"])
	for part, err := parts.NextRawPart(); err == nil; part, err = parts.NextRawPart() {
		if kind, _, _ := mime.ParseMediaType(part.Header.Get("Content-Type")); kind == sdpType {
			body, _ := io.ReadAll(part) // a truncated description is rejected later
			return body
		}
	}
	return nil
}

// keyIn returns the key of an INFO request, or 0. Neither application/dtmf-relay ("Signal=5") nor application/dtmf
// ("5") is standardized; RFC 6086, section 1, mentions the practice.
func keyIn(info sip.Message) byte {
	if !strings.HasPrefix(strings.ToLower(firstOf(info, "Content-Type", "c")), "application/dtmf") {
		return 0
	}
	signal := strings.TrimSpace(string(info.Body()))
	for text := range strings.Lines(signal) {
		if name, value, _ := strings.Cut(text, "="); strings.EqualFold(strings.TrimSpace(name), "Signal") {
			signal = strings.TrimSpace(value)
		}
	}
	if code, err := strconv.Atoi(signal); err == nil && code >= 0 && code < len(line.Keys) {
		return line.Keys[code]
	}
	if signal == "*" || signal == "#" {
		return signal[0]
	}
	return 0
}
