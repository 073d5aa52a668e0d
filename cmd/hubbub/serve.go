package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge"
	"hubbub/server"
	"hubbub/service/chat/translation"
	"hubbub/service/user/accounts"
	"hubbub/sfu"
	"hubbub/sfu/port"
	"hubbub/web"
)

const (
	slots = 16 // audio slots per participant, more than a listener can tell apart

	// stopTimeout limits shutdown, to stay within the documented 5 s.
	stopTimeout = 4 * time.Second
	// finishTimeout is the grace period for in-flight HTTP requests. It is short because browsers' unused
	// preconnections look the same.
	finishTimeout = 500 * time.Millisecond
)

// serveCommand runs the server.
type serveCommand struct {
	settings.Server
}

// Run serves until SIGTERM or SIGINT and then returns nil, unless data was lost. A second signal kills the process.
// SIGHUP reloads the settings.
func (s *serveCommand) Run(stdout results, args arguments) error {
	if err := checkSettings(&s.Server); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	context.AfterFunc(ctx, stop)
	reloads := newReloader(args, &s.Server, stop)
	log := newLogger(os.Stderr, &reloads.level)
	warnAboutSkippedConfig(&s.Server, log)
	if err := thisMachine().CheckNotInPlaceOfService(&s.Server); err != nil {
		if reloads.terminal {
			return err
		}
		log.Warn("starting without the service's data", "err", err) // scripts have always been able to
	}
	if err := applyRestore(ctx, &s.Server, log); err != nil {
		return err
	}
	if err := deriveSettings(ctx, &s.Server); err != nil {
		return err
	}
	return serve(ctx, &s.Server, stdout, log, reloads)
}

// serve runs the server until ctx is done or a component fails.
func serve(
	ctx context.Context, cfg *settings.Server, stdout io.Writer, log *slog.Logger, reloads *reloader,
) (err error) {
	var listening net.ListenConfig
	listener, err := listening.Listen(ctx, "tcp", cfg.Listen)
	if errors.Is(err, syscall.EADDRINUSE) && cfg.Secure() {
		return fmt.Errorf("--listen: %w (the port is in use. If another web server has it, set --public-url instead "+
			"of --domain, and proxy to 127.0.0.1:8080)", err)
	}
	if err != nil {
		return fmt.Errorf("--listen: %w%s", err, portHint(err))
	}
	defer listener.Close() //nolint:errcheck // closed by the HTTP server once that runs
	adminListener, err := listening.Listen(ctx, "tcp", cfg.AdminListen)
	if err != nil {
		return fmt.Errorf("--admin-listen: %w%s", err, portHint(err))
	}
	defer adminListener.Close() //nolint:errcheck // as above

	mixAbove := cfg.MixAbove
	if cfg.MergeAudioAbove == 0 { // the operator has asked for the lowest delay
		mixAbove = 0
	}
	media, err := sfu.New(sfu.Config{
		MediaPort:        cfg.MediaPort,
		MediaIPs:         cfg.MediaIP,
		DynamicAddresses: cfg.MediaByName,
		InternalNetworks: containerNetworks(cfg, inContainer()),
		Workers:          cfg.MediaWorkers,
		Slots:            slots,
		VideoSlots:       cfg.VideoSlots,
		MergeAbove:       cfg.MergeAudioAbove,
		MixAbove:         mixAbove,
		Transport:        cfg.Transport,
		NoWebSockets:     cfg.WebSocketVoice == "off",
		Logger:           log,
	})
	if err != nil {
		return fmt.Errorf("start SFU on --media-port %d: %w", cfg.MediaPort, err)
	}
	defer func() { err = errors.Join(err, media.Close()) }()

	node := nodeName(cfg, listener.Addr())
	deps, err := openCluster(cfg, node, listener.Addr().String(), log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, deps.close()) }()
	certificates, err := deps.certificates(cfg)
	if err != nil {
		return err
	}
	publicLn, err := openPublic(ctx, cfg, listener, certificates, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, publicLn.close()) }()
	if err := publicLn.openRelay(ctx, media.Addresses()); err != nil {
		return err
	}
	database, err := openDatabase(ctx, cfg, log)
	if err != nil {
		return err
	}
	if database != nil {
		defer func() { err = errors.Join(err, database.Close()) }()
	}
	defer publishServer(ctx, cfg, reloads.args, database, adminListener.Addr(), log)()
	var translator *translation.Translator
	if cfg.TranslateURL != "" {
		translator = translation.New(cfg.TranslateURL, cfg.TranslateKey, log)
	}
	files, closeFiles, err := openFiles(ctx, cfg, database, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeFiles()) }()
	hooks, closeHooks, err := openWebhooks(ctx, cfg, database, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeHooks()) }()
	tracer, closeTracer, err := openTracer(ctx, cfg, node, log)
	if err != nil {
		return err
	}
	defer closeTracer()
	backups, err := openBackups(cfg, reloads, database, log)
	if err != nil {
		return err
	}
	calls, err := openPhone(ctx, cfg, media, publicLn, log)
	if err != nil {
		return err
	}
	stores := sharedStores{files: files, redis: deps.redis}
	front := server.New(server.Config{
		Phone:           calls,
		AccountCommands: true,
		Tracer:          tracer,
		AuditRetention:  time.Duration(cfg.AuditRetention),
		Host:            describeHost(cfg, reloads.args, database, stores, backups, publicLn),
		NoPreviews:      cfg.LinkPreviews == "off",
		Translator:      translator,
		Transcription:   cfg.Transcription(),
		Webhooks:        hooks,
		Files:           files,
		FileLimits:      fileLimits(cfg),
		Storage:         database,
		Address:         publicURL(cfg, listener.Addr()),
		ListenPage:      web.ListenPage(),
		AllowRequestsTo: cfg.AllowRequestsTo,
		SFU:             media,
		Inbox:           deps.inbox,
		Calls:           deps.calls,
		Rings:           deps.rings,
		Presence:        deps.presence,
		Locator:         deps.locator,
		Nodes:           deps.nodes,
		Keys:            cfg.APIKey,
		Audience:        cfg.TokenAudience,
		Guests:          cfg.AllowGuests,
		Origins:         cfg.Origins(),
		Proxies:         cfg.Proxies(),
		Grace:           cfg.Grace,
		Slots:           slots,
		VideoSlots:      cfg.VideoSlots,
		RoomLimit:       cfg.RoomLimit,
		RoomQuality:     cfg.RoomQuality,
		Unlimited:       cfg.Limits == "off",
		ClusterKeys:     cfg.ClusterKeys(),
		Logger:          log,
		ICEServers:      publicLn.iceServers,
		WebSocketFirst:  cfg.WebSocketVoice == "first",
		OwnKey:          cfg.OwnKey,
		OIDC:            cfg.OIDC.Provider(),

		Rules:            accounts.Rules{RoomCreation: cfg.RoomCreation, Transcription: cfg.Transcribers},
		NoEncryptedRooms: cfg.EncryptedRooms == "off",
	})
	if err := deps.nodes.Start(front.Rooms()); err != nil {
		return fmt.Errorf("--cluster-listen: %w", err)
	}
	registry := prometheus.NewRegistry()
	watchStores(registry, stores)
	handlers := &httpHandlers{
		log:       log,
		adminBase: adminHandler(registry, front, media, deps, publicLn, database, listener.Addr()),
	}
	handlers.publicBase = tracer.Handler(publicHandler(front, handlers.frameAncestors))
	handlers.configure(cfg)
	public := newHTTPServer(countResponses(registry, &handlers.public), log)
	public.ReadTimeout = 30 * time.Second // not for admin: it would cut off long profiles
	publicLn.exposeTLS(public)
	admin := newHTTPServer(&handlers.admin, log)

	var running errgroup.Group
	failed, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	run := func(server *http.Server, on net.Listener) {
		running.Go(func() error {
			err := server.Serve(on)
			if errors.Is(err, http.ErrServerClosed) {
				return nil
			}
			err = fmt.Errorf("serve on %s: %w", on.Addr(), err)
			fail(err)
			return err
		})
	}
	run(public, publicLn.http)
	publicLn.serve(failed, &running)
	run(admin, adminListener)
	running.Go(restoreWatcher(failed, cfg, log))
	if backups != nil {
		registry.MustRegister(backups)
	}
	running.Go(func() error {
		warnAboutBackups(failed, cfg, database, log) // first: a backup would create a missing folder
		if backups != nil {
			backups.Run(failed)
		}
		return nil
	})
	running.Go(func() error { deps.publishLoad(failed, front.Participants); return nil })
	running.Go(func() error { newAddressWatcher(cfg, media, publicLn, log).run(failed); return nil })

	running.Go(func() error {
		reloads.run(failed, log, func(given *settings.Server) { applySettings(cfg, given, front, handlers) })
		return nil
	})

	reportStarted()
	warnAboutConfig(cfg, log)
	warnAboutSetup(log)
	if local, err := port.LocalAddresses(); err == nil {
		warnAboutForwardedIPv6(cfg, local, log)
	}
	mediaAddresses := describeMedia(media.Addresses())
	log.Info("serving", "version", version(), "node", node, "listen", listener.Addr().String(),
		"admin", adminListener.Addr().String(), "media", mediaAddresses, "redirect", publicLn.redirectAddress())
	running.Go(func() error {
		announce(failed, stdout, log, deps, publicLn, front, listener.Addr(), mediaAddresses)
		return nil
	})

	<-failed.Done()
	log.Info("shutting down")
	draining, drained := context.WithTimeout(context.WithoutCancel(ctx), cfg.DrainTimeout)
	front.Drain(draining)
	drained()
	stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	// Before the HTTP servers, so that /readyz reports the shutdown while clients are disconnected. A client that fails
	// to close is not a server error.
	if err := front.Shutdown(stopping); err != nil {
		log.Warn("some clients did not disconnect before the shutdown timeout", "err", err)
	}
	closeHTTPServer(stopping, public)
	closeHTTPServer(stopping, admin)
	if lost := front.Unsaved(); lost != nil {
		log.Error("shutdown lost data", "err", lost)
		return errors.Join(lost, running.Wait())
	}
	return running.Wait()
}

// portHint returns advice to append to a listen error, or "".
func portHint(err error) string {
	if errors.Is(err, syscall.EADDRINUSE) {
		return " (the port is in use: stop the other program or choose another port. To run a second server: " + secondServerCommand + "--data=memory)"
	}
	return privilegeHint(err)
}

// privilegeHint is the part of portHint that applies to every listener.
func privilegeHint(err error) string {
	if errors.Is(err, syscall.EACCES) {
		return " (ports below 1024 require root: run with sudo, or start a container with " +
			"--sysctl net.ipv4.ip_unprivileged_port_start=0)"
	}
	return ""
}

// announce prints the media addresses, the server's URL once /readyz reports ready, and the owner setup link until it
// has been used.
func announce(
	ctx context.Context,
	stdout io.Writer,
	log *slog.Logger,
	deps *clusterDeps,
	publicLn *publicListener,
	front *server.Server,
	listening net.Addr,
	media string,
) {
	_, err := fmt.Fprintf(stdout, "Media (audio and video): %s\n", media)
	if !deps.awaitReady(ctx) {
		return
	}
	if err := errors.Join(
		err,
		publicLn.announce(ctx, stdout, listening, front.NeedsInvitation(firstRoom)),
	); err != nil {
		log.Warn("failed to print server URL", "err", err)
	}
	link, err := front.FirstOwner(ctx)
	if err == nil && link != "" {
		_, err = fmt.Fprintf(stdout, "Make it yours:   %s\n", link)
	}
	if err != nil && ctx.Err() == nil {
		log.Warn("failed to print owner setup link", "err", err)
	}
}

// describeMedia lists the distinct media addresses and ports.
func describeMedia(addresses []netip.AddrPort) string {
	var hosts, ports []string
	for _, a := range addresses {
		if host := a.Addr().String(); !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
		if port := strconv.Itoa(int(a.Port())); !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	return fmt.Sprintf("%s (UDP and TCP, ports %s)", strings.Join(hosts, ", "), strings.Join(ports, ", "))
}

// publicHandler serves the API and the web app. frameAncestors returns the origins that may embed the app.
func publicHandler(front *server.Server, frameAncestors func() []string) http.Handler {
	mux := http.NewServeMux()
	front.Route(mux)
	mux.Handle("/", web.Handler(frameAncestors))
	binary, err := os.Executable()
	if err != nil { // without /proc, as in a chroot
		if binary, err = exec.LookPath(os.Args[0]); err != nil {
			binary = os.Args[0]
		}
	}
	mux.Handle("GET "+web.DownloadsPath, web.Downloads(binary))
	return mux
}

// newHTTPServer returns a server with limits against slow or hostile clients. WebSockets are hijacked and enforce their
// own.
func newHTTPServer(handler http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    32 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

// closeHTTPServer waits briefly for in-flight requests, then closes the remaining connections.
func closeHTTPServer(ctx context.Context, server *http.Server) {
	ctx, cancel := context.WithTimeout(ctx, finishTimeout)
	defer cancel()
	if err := server.Shutdown(ctx); err != nil {
		_ = server.Close() // would return the same error
	}
}

// nodeName returns --node, or the hostname and the bound port.
func nodeName(cfg *settings.Server, listening net.Addr) string {
	if cfg.Node != "" {
		return cfg.Node
	}
	host, err := os.Hostname()
	if err != nil {
		host = "localhost"
	}
	_, port, _ := net.SplitHostPort(listening.String())
	return net.JoinHostPort(host, port)
}

// warnAboutConfig logs settings that affect security or reachability.
func warnAboutConfig(cfg *settings.Server, log *slog.Logger) {
	switch {
	case len(cfg.APIKey) == 0 && (!cfg.Public() || cfg.AllowGuests): // a public server generates a key
		log.Warn("guest mode: anyone who can reach this address, also through a proxy, can join the rooms that are "+
			"not private or for members", "listen", cfg.Listen)
	case cfg.AllowGuests:
		log.Warn("guests allowed: clients without a token can join any room that is not private or for members, "+
			"and read its history", "listen", cfg.Listen)
	}
	if len(cfg.Proxies()) > 0 && cfg.WebSocketVoice == "off" && !cfg.Secure() {
		log.Warn("no voice over WebSocket behind the proxy: clients on HTTPS-only networks will get no media",
			"hint", "omit --websocket-voice=off")
	}
	if port := cfg.BlockedTURNPort(); port != 0 {
		log.Warn("browsers block TURN on this port", "turn-listen", cfg.TURNListen,
			"hint", "use 443, 80, 53, or 1024 and above")
	}
	if name := cfg.Name(); strings.HasPrefix(string(cfg.PublicURL), "http://") &&
		!edge.IsLoopback(net.JoinHostPort(name, "0")) && !strings.HasSuffix(name, ".localhost") {
		log.Warn("the public URL is not HTTPS: browsers will refuse the microphone", "public-url", cfg.PublicURL)
	}
	warnAboutLimits(cfg, log)
	warnAboutExposedSecrets(cfg, log)
	warnAboutPhone(cfg.SIP, log)
	warnAboutMistakes(cfg, log)
	if !edge.IsLoopback(cfg.AdminListen) {
		log.Warn("admin endpoint is unauthenticated and reachable from other machines", "admin-listen", cfg.AdminListen)
	}
}

// localURL returns the web app's URL for a browser on this machine. A wildcard address becomes loopback, because
// browsers allow microphone access only on secure origins.
func localURL(listening net.Addr) string {
	host, port, _ := net.SplitHostPort(listening.String())
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port) + "/"
}
