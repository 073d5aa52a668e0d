package trunk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"maps"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// The status lines for requests that cannot be served. Their reason phrases name the defect (RFC 3261, section 21.4.1).
const (
	badSyntax  = "400 Malformed Request"
	badLength  = "400 Bad Content-Length"
	badMethod  = "400 CSeq Method Mismatch"
	badVersion = "505 Version Not Supported"
	tooLarge   = "513 Message Too Large"
)

// newParser returns the library's parser, made to accept any whitespace inside CSeq (RFC 3261, section 25.1).
func newParser() *sip.Parser {
	headers := maps.Clone(sip.DefaultHeadersParser())
	strict := headers["cseq"]
	headers["cseq"] = func(name []byte, value string) (sip.Header, error) {
		return strict(name, strings.Join(strings.Fields(value), " "))
	}
	return sip.NewParser(sip.WithHeadersParsers(headers))
}

// defectOf returns "" if data is one message with the mandatory headers (RFC 3261, section 8.1.1), or else a status.
func defectOf(parser *sip.Parser, data []byte, inStream bool) (status string) {
	defer func() {
		if recover() != nil {
			status = badSyntax
		}
	}()
	head, _, _ := bytes.Cut(data, []byte("\r\n\r\n"))
	m, err := parser.ParseSIP(data)
	switch {
	case len(data) > maxMessage:
		return tooLarge
	case errors.Is(err, sip.ErrParseReadBodyIncomplete) || errors.Is(err, sip.ErrMessageTooLarge):
		return badLength
	case err != nil || bytes.Count(head, []byte("\n")) != bytes.Count(head, []byte("\r\n")):
		return badSyntax
	case inStream && !isOneFrame(parser, data):
		return badLength
	}
	for _, name := range echoedHeaders() {
		if len(m.GetHeaders(name)) == 0 {
			return "400 Missing " + name
		}
	}
	return defectIn(m)
}

// defectIn is like defectOf for a parsed message. It may panic.
func defectIn(m sip.Message) string {
	if m.Via() == nil || m.From() == nil || m.To() == nil || m.CallID() == nil || m.CSeq() == nil {
		return badSyntax
	}
	switch m := m.(type) {
	case *sip.Response:
		if m.StatusCode < 100 || m.StatusCode > 699 {
			return badSyntax
		}
	case *sip.Request:
		if !strings.EqualFold(m.SipVersion, "SIP/2.0") {
			return badVersion
		}
		if m.CSeq().MethodName != m.Method {
			return badMethod
		}
		if _, err := sip.ServerTxKeyMake(m); err != nil ||
			sip.NewResponseFromRequest(m.Clone(), sip.StatusOK, "OK", nil).String() == "" {
			return badSyntax
		}
	}
	return ""
}

// isOneFrame reports whether the library's stream parser agrees on where a message ends. It may panic.
func isOneFrame(parser *sip.Parser, message []byte) bool {
	stream, count := parser.NewSIPStream(), 0
	defer stream.Close()
	return stream.ParseSIPStream(message, func(sip.Message) { count++ }) == nil && count == 1 &&
		stream.Buffer().Len() == 0
}

// echoedHeaders returns the headers that every message has, and that a response copies.
func echoedHeaders() []string { return []string{"Via", "From", "To", "Call-ID", "CSeq"} }

// rejection returns the response to a malformed message, or nil if it gets none: a response, an ACK, or a request
// without Via. It works on the text, since the message may not parse.
func rejection(message []byte, status string) []byte {
	t := splitText(message)
	method, _, _ := strings.Cut(strings.ToUpper(t.start), " ")
	if !isToken(method) || method == "ACK" || len(t.values("Via")) == 0 {
		return nil
	}
	response := []byte("SIP/2.0 " + status + "\r\n")
	for _, name := range echoedHeaders() {
		for _, value := range t.values(name) {
			if name == "To" && !strings.Contains(strings.ToLower(value), "tag=") {
				value += ";tag=" + rand.Text()
			}
			response = append(response, name+": "+printable(value)+"\r\n"...)
			if name != "Via" || len(response) > maxMessage {
				break
			}
		}
	}
	return append(response, "Content-Length: 0\r\n\r\n"...)
}
