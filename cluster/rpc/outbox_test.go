package rpc

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestOutboxMergesOnlyNonEmptyArrays(t *testing.T) {
	for _, pair := range [][2]string{{"[]", "[1]"}, {"[1]", "[]"}, {"[1]", "null"}, {"{}", "{}"}} {
		e := outboxEvent{kind: "list", body: []byte(pair[0])}
		require.False(t, e.merge(outboxEvent{kind: "list", body: []byte(pair[1])}), pair)
	}
}

func TestOutboxDropsOnlyRepeatedlyRejectedEvents(t *testing.T) {
	const failures = 2 * maxRejections
	for name, c := range map[string]struct {
		err      error
		attempts int
	}{
		"accepted":      {nil, 1},
		"unreachable":   {errors.New("unreachable"), failures + 1},
		"timeout":       {&RemoteError{Code: CodeTimeout}, failures + 1},
		"too large":     {ErrTooLarge, maxRejections},
		"handler error": {&RemoteError{Code: CodeInternal}, maxRejections},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var sent []string
				o := &Outbox{
					queue: make(chan outboxEvent, 3),
					alive: func() bool { return true },
					log:   slog.New(slog.DiscardHandler),
				}
				o.send = func(_ context.Context, e outboxEvent) error {
					if sent = append(sent, string(e.body)); e.kind == "list" && len(sent) <= failures {
						return c.err
					}
					return nil
				}
				require.True(t, o.Add("list", []byte("[1]"), Momentary))
				require.True(t, o.Add("list", []byte("[2]"), Momentary))
				require.True(t, o.Add("object", []byte("{}"), Momentary))
				require.False(t, o.Add("object", []byte("{}"), Momentary), "the queue is full")
				o.Close()
				o.Run(t.Context())
				require.Equal(t, append(slices.Repeat([]string{"[1,2]"}, c.attempts), "{}"), sent)
			})
		})
	}
}
