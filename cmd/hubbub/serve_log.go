package main

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// maxLogValue caps the bytes logged per value, since values may contain client input.
const maxLogValue = 4096

// newLogger logs text to a terminal and JSON otherwise.
func newLogger(to *os.File, level slog.Leveler) *slog.Logger {
	if info, err := to.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		return slog.New(slog.NewTextHandler(to, &slog.HandlerOptions{Level: level, ReplaceAttr: truncateValue}))
	}
	return newJSONLogger(to, level)
}

func newJSONLogger(to io.Writer, level slog.Leveler) *slog.Logger {
	return slog.New(
		slog.NewJSONHandler(controlEscaper{to}, &slog.HandlerOptions{Level: level, ReplaceAttr: truncateValue}),
	)
}

// truncateValue cuts strings and errors to maxLogValue. Stack traces stay whole.
func truncateValue(_ []string, a slog.Attr) slog.Attr {
	var text string
	if a.Value.Kind() == slog.KindString {
		text = a.Value.String()
	} else if err, isError := a.Value.Any().(error); isError {
		text = fmt.Sprint(err) // unlike Error, it survives a nil pointer
	}
	if len(text) > maxLogValue && a.Key != "stack" {
		a.Value = slog.StringValue(strings.ToValidUTF8(text[:maxLogValue], "") + "…")
	}
	return a
}

// controlEscaper rewrites the control and format characters in a line of JSON as \u escapes. slog's
// JSON handler escapes only those below U+0020, so C1 and bidirectional controls would act on the
// terminal that shows the log. The handler writes each line with one call.
type controlEscaper struct{ to io.Writer }

func (e controlEscaper) Write(line []byte) (int, error) {
	escaped := make([]byte, 0, len(line))
	for _, r := range string(line) {
		if r < ' ' || !unicode.In(r, unicode.Cc, unicode.Cf) {
			escaped = utf8.AppendRune(escaped, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			escaped = fmt.Appendf(escaped, `\u%04x`, unit)
		}
	}
	if _, err := e.to.Write(escaped); err != nil {
		return 0, err
	}
	return len(line), nil
}
