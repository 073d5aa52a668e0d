package main

import (
	"io"
	"net"
	"net/http"
	"net/http/pprof"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/sfu"
)

// adminHandler serves health checks, metrics and debug endpoints. address is this node's public listen address. It adds
// its collectors to registry.
func adminHandler(
	registry *prometheus.Registry,
	front *server.Server,
	media *sfu.SFU,
	deps *clusterDeps,
	listener *publicListener,
	database *storage.DB,
	address net.Addr,
) http.Handler {
	registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		front, media, hostCollector{listener},
	)
	if database != nil {
		registry.MustRegister(database)
	}
	registry.MustRegister(deps.nodes.Collectors()...)
	if listener.relay != nil {
		registry.MustRegister(listener.relay)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "alive\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		switch {
		case front.Draining():
			http.Error(w, "ending", http.StatusServiceUnavailable)
			return
		case !deps.ready():
			http.Error(w, "has not joined the cluster yet", http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "ready\n")
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.Handle("/debug/webhooks/", http.StripPrefix("/debug/webhooks", front.Webhooks()))
	mux.Handle("GET /debug/cluster", front.ClusterView(server.Member{Addr: address.String()}))

	// pprof's cmdline handler is omitted because it would expose keys passed as flags.
	mux.HandleFunc("GET /debug/pprof/", pprof.Index) // also serves the named profiles
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("POST /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}
