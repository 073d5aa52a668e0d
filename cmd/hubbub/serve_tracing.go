package main

import (
	"context"
	"log/slog"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/tracing"
)

// traceFlushTimeout limits the final span export on shutdown.
const traceFlushTimeout = 500 * time.Millisecond

// openTracer returns nil if no collector is configured. The caller must call done on shutdown.
func openTracer(
	ctx context.Context, cfg *settings.Server, node string, log *slog.Logger,
) (t *tracing.Tracer, done func(), err error) {
	if !cfg.Traces.Enabled() {
		return nil, func() {}, nil
	}
	t, err = tracing.New(ctx,
		tracing.Config{Endpoint: string(cfg.Traces.OTLPEndpoint), Node: node, Version: version(), Log: log})
	if err != nil {
		return nil, nil, err
	}
	if t != nil {
		log.Info("tracing enabled")
	}
	return t, func() {
		flushCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), traceFlushTimeout)
		defer cancel()
		if err := t.Close(flushCtx); err != nil {
			log.Warn("failed to flush traces", "err", err)
		}
	}, nil
}
