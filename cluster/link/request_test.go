package link

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/wait"
)

func TestRequestRoundTrip(t *testing.T) {
	asked := make(chan string, 1)
	b := newMesh(
		t,
		"b",
		handler{request: func(_ context.Context, from node.Process, kind string, body []byte) ([]byte, error) {
			asked <- fmt.Sprintf("%s %s %s", from, kind, body)
			return []byte("fine"), nil
		}},
	)
	a := newMesh(t, "a", handler{})

	answer, err := a.Request(wait.Context(t), b.peer(), "how", []byte("are you"))
	require.NoError(t, err)
	require.Equal(t, "fine", string(answer))
	assert.Equal(t, "a/boot-a how are you", wait.Receive(t, "the request", asked), "b received the request")
	// The reverse direction reuses the connection.
	answer, err = b.Request(wait.Context(t), node.Process{Name: "a", Boot: "boot-a"}, "echo", []byte("x"))
	assert.True(t, err == nil && string(answer) == "x", "reverse direction: %q, %v", answer, err)
	assert.Equal(t, 2, len(a.Status())+len(b.Status()))
}

func TestHandlerErrorsReachCaller(t *testing.T) {
	answers := map[string]error{
		"own":     fmt.Errorf("wrapped: %w", &rpc.RemoteError{Code: "no_such_room", Text: "there is none"}),
		"other":   errors.New("broken"),
		"timeout": fmt.Errorf("ask: %w", context.DeadlineExceeded),
		"long":    &rpc.RemoteError{Code: strings.Repeat("c", 300), Text: strings.Repeat("t", 10_000)},
	}
	b := newMesh(
		t,
		"b",
		handler{request: func(_ context.Context, _ node.Process, kind string, _ []byte) ([]byte, error) {
			return nil, answers[kind]
		}},
	)
	a := newMesh(t, "a", handler{})
	for kind, want := range map[string]rpc.RemoteError{
		"own":     {Code: "no_such_room", Text: "there is none"},
		"other":   {Code: rpc.CodeInternal, Text: "broken"},
		"timeout": {Code: rpc.CodeTimeout, Text: "ask: context deadline exceeded"},
		"long":    {Code: strings.Repeat("c", 255), Text: strings.Repeat("t", maxText)},
	} {
		_, err := a.Request(wait.Context(t), b.peer(), kind, nil)
		got, ok := errors.AsType[*rpc.RemoteError](err)
		assert.True(t, ok && *got == want, "%s: got %v, want %v", kind, err, want)
	}
}

func TestCancellationReachesHandler(t *testing.T) {
	started, ended := make(chan bool), make(chan error)
	b := newMesh(
		t,
		"b",
		handler{request: func(ctx context.Context, _ node.Process, _ string, _ []byte) ([]byte, error) {
			_, bounded := ctx.Deadline()
			started <- bounded
			<-ctx.Done()
			ended <- ctx.Err()
			return nil, ctx.Err()
		}},
	)
	a := newMesh(t, "a", handler{})

	for _, bounded := range []bool{false, true} {
		ctx := t.Context()
		if bounded {
			ctx = wait.Context(t)
		}
		ctx, cancel := context.WithCancel(ctx)
		failed := make(chan error)
		go func() {
			_, err := a.Request(ctx, b.peer(), "wait", nil)
			failed <- err
		}()
		assert.Equal(t, bounded, wait.Receive(t, "the request", started), "the deadline propagates with the request")
		cancel()
		require.ErrorIs(t, wait.Receive(t, "the caller's error", failed), context.Canceled, "the caller")
		require.ErrorIs(t, wait.Receive(t, "the handler returns", ended), context.Canceled,
			"the handler's context ended")
	}
}

func TestBodySizeLimit(t *testing.T) {
	b := newMesh(
		t,
		"b",
		handler{request: func(_ context.Context, _ node.Process, kind string, body []byte) ([]byte, error) {
			if kind == "more" {
				return make([]byte, rpc.MaxBody+1), nil
			}
			return body, nil
		}},
	)
	a := newMesh(t, "a", handler{})
	answer, err := a.Request(wait.Context(t), b.peer(), "echo", make([]byte, rpc.MaxBody))
	assert.True(t, err == nil && len(answer) == rpc.MaxBody, "the largest body: %d bytes, %v", len(answer), err)
	_, err = a.Request(wait.Context(t), b.peer(), "echo", make([]byte, rpc.MaxBody+1))
	require.ErrorIs(t, err, rpc.ErrTooLarge, "an oversized body")
	_, err = a.Request(wait.Context(t), b.peer(), "more", nil)
	remote, ok := errors.AsType[*rpc.RemoteError](err)
	assert.True(t, ok && remote.Code == rpc.CodeInternal, "an oversized response: %v", err)
	for _, kind := range []string{"", strings.Repeat("k", MaxKind+1)} {
		_, err := a.Request(wait.Context(t), b.peer(), kind, nil)
		assert.Error(t, err, "a kind of %d bytes was sent", len(kind))
	}
}

// More requests are started than may be in flight.
func TestConcurrentRequests(t *testing.T) {
	b := newMesh(t, "b", handler{})
	a := newMesh(t, "a", handler{})
	ctx := wait.Context(t)
	var asking sync.WaitGroup
	for i := range 3 * maxServed {
		asking.Go(func() {
			answer, err := a.Request(ctx, b.peer(), "echo", number(i))
			assert.True(t, err == nil && bytes.Equal(answer, number(i)), "request %d: %q, %v", i, answer, err)
		})
	}
	asking.Wait()
}

// Every request must succeed, and streams opened meanwhile must survive.
func TestSimultaneousDial(t *testing.T) {
	for range 30 {
		a, b := newMesh(t, "a", echo), newMesh(t, "b", echo)
		ctx := wait.Context(t)
		start := make(chan struct{})
		var talking sync.WaitGroup
		for i := range 8 {
			from, to := a, b
			if i%2 == 1 {
				from, to = b, a
			}
			talking.Go(func() {
				<-start
				answer, err := from.Request(ctx, to.peer(), "echo", number(i))
				assert.True(t, err == nil && bytes.Equal(answer, number(i)), "request %d: %q, %v", i, answer, err)
			})
			talking.Go(func() {
				<-start
				assert.NoError(t, echoes(ctx, from, to), "stream %d", i)
			})
		}
		close(start)
		talking.Wait()
		_ = a.Close()
		_ = b.Close()
	}
}

// echoes opens a stream and checks that frames are echoed.
func echoes(ctx context.Context, from, to *Mesh) error {
	s, err := from.Open(ctx, to.peer(), "echo")
	if err != nil {
		return err
	}
	defer s.Close()
	for n := range 20 {
		written := s.WriteFrame(number(n))
		if frame, err := s.ReadFrame(); !bytes.Equal(frame, number(n)) {
			return fmt.Errorf("frame %d is %q: %w", n, frame, errors.Join(written, err))
		}
	}
	return nil
}
