package broadcast

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/sfu"
)

// URL prefixes.
const (
	whipPath   = "/v1/whip/"
	whepPath   = "/v1/whep/"
	listenPath = "/v1/listen/"
)

const listenRoute = "GET " + listenPath + "{room}"

// Media types of RFC 9725.
const (
	sdpType      = "application/sdp"
	fragmentType = "application/trickle-ice-sdpfrag"
)

// maxBody limits an offer or fragment, in bytes.
const maxBody = 64 << 10

var errShuttingDown = wire.Unavailable("the server is shutting down")

type tokenQuery struct {
	// The token, for clients that cannot send an `Authorization` header.
	Token string `json:"token,omitempty"`
}

// route is an endpoint with its handler, which must not have responded if it returns an error.
type route struct {
	wire.Route

	handle func(http.ResponseWriter, *http.Request) error
}

func routeOf[Query any](
	pattern string, action policy.Action, handle func(http.ResponseWriter, *http.Request) error,
) route {
	return route{wire.RouteOf[Query, []byte, []byte](pattern, action, handle), handle}
}

func (s *Service) routes() []route {
	return []route{
		routeOf[tokenQuery]("POST "+whipPath+"{room}", policy.Stream, s.publish),
		routeOf[struct{}]("PATCH "+whipPath+"{room}/{session}", policy.UseSession, s.patch),
		routeOf[struct{}]("DELETE "+whipPath+"{room}/{session}", policy.UseSession, s.end),
		routeOf[tokenQuery]("POST "+whepPath+"{room}", policy.Listen, s.play),
		routeOf[struct{}]("PATCH "+whepPath+"{room}/{session}", policy.UseSession, s.patch),
		routeOf[struct{}]("DELETE "+whepPath+"{room}/{session}", policy.UseSession, s.end),
		{wire.RouteOf[tokenQuery, struct{}, []byte](listenRoute, policy.Listen, s.listen), s.listen},
		{wire.RouteOf[tokenQuery, struct{}, []byte](listenRoute+"/events", policy.Listen, s.events), s.events},
		{wire.RouteOf[tokenQuery, struct{}, []byte](listenRoute+"/captions", policy.Listen, s.captions), s.captions},
	}
}

// Routes describes the HTTP endpoints.
func (s *Service) Routes() []wire.Route {
	var all []wire.Route
	for _, r := range s.routes() {
		all = append(all, r.Route)
	}
	return all
}

// Route registers the HTTP endpoints.
func (s *Service) Route(mux *caller.Mux) {
	for _, r := range s.routes() {
		handle := s.serve(r.handle)
		if r.Pattern == listenRoute {
			handle = s.withPage(handle)
		}
		mux.Handle(r.Route, handle)
	}
	// RFC 9725, section 4.1, asks for an empty response to GET.
	empty := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }
	for _, path := range []string{whipPath, whepPath} {
		mux.Handle(wire.PublicRoute("OPTIONS "+path+"{room}"), s.serve(s.options))
		mux.Handle(wire.PublicRoute("OPTIONS "+path), empty)
		mux.Handle(wire.PublicRoute("GET "+path), empty)
	}
}

// ServesOptions reports whether Route registers a handler for OPTIONS requests to a path.
func ServesOptions(path string) bool {
	return strings.HasPrefix(path, whipPath) || strings.HasPrefix(path, whepPath)
}

func (s *Service) serve(handle func(http.ResponseWriter, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		var err error
		switch wait := s.requests.Admit(time.Now(), s.cfg.Network(r)); {
		case wait > 0:
			err = wire.RateLimited(wait)
		case s.ctx.Err() != nil:
			err = errShuttingDown
		default:
			err = handle(w, r)
		}
		if err != nil {
			s.refuse(w, r, err)
		}
	}
}

// refuse responds with an error, and logs it because encoders show only the status.
func (s *Service) refuse(w http.ResponseWriter, r *http.Request, err error) {
	e, name := objects.ErrorOf(err), fmt.Sprintf("%.64s", r.PathValue("room"))
	switch {
	case errors.Is(err, sfu.ErrUnsupported):
		_, reason, _ := strings.Cut(err.Error(), sfu.ErrUnsupported.Error()+": ")
		e = wire.NewError(http.StatusUnprocessableEntity, "invalid", "%s", reason)
	case e.Code == http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", "Bearer")
	case e.Code == wire.CodeInternal && r.Context().Err() == nil:
		s.cfg.Log.Error("request failed", "route", r.Pattern, "room", name, "err", err)
	}
	if r.Method == http.MethodPost || r.Method == http.MethodGet {
		s.journal.Write(s.cfg.Network(r), "refused", "route", r.Pattern, "room", name,
			"reason", fmt.Sprintf("%.200s", e.Message), "address", s.cfg.Client(r))
	}
	wire.WriteError(w, e)
}

func readBody(w http.ResponseWriter, r *http.Request, mediaType string) (string, error) {
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != mediaType {
		return "", wire.NewError(http.StatusUnsupportedMediaType, "invalid", "the Content-Type must be %s", mediaType)
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return "", wire.TooLarge("the body has more than %d bytes", maxBody)
	}
	if err != nil {
		return "", wire.Invalid("the body ended early")
	}
	return strings.TrimPrefix(string(body), "\uFEFF"), nil
}

func (s *Service) readOffer(w http.ResponseWriter, r *http.Request) (offer sfu.Offer, err error) {
	offer.SDP, err = readBody(w, r, sdpType)
	offer.From = s.cfg.Client(r)
	offer.Remote = offer.From.IsValid() && !offer.From.IsLoopback()
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr); ok {
		offer.To = local.AddrPort().Addr().Unmap()
	}
	// Behind NAT or a proxy, an address in the URL is more telling than the socket's.
	host, _, _ := net.SplitHostPort(r.Host)
	if named, notIP := netip.ParseAddr(cmp.Or(host, r.Host)); notIP == nil {
		offer.To = named
	}
	return offer, err
}

func (s *Service) respondCreated(w http.ResponseWriter, r *http.Request, ss *session, answer string) {
	h := w.Header()
	h.Set("Content-Type", sdpType)
	h.Set("Location", r.URL.EscapedPath()+"/"+ss.id)
	h.Set("Etag", etagOf(0))
	h.Set("Accept-Patch", fragmentType)
	// FFmpeg and OBS read the answer by its length.
	h.Set("Content-Length", strconv.Itoa(len(answer)))
	s.addICEServers(h, ss.grant)
	w.WriteHeader(http.StatusCreated)
	// If the client has gone, the session times out.
	_, _ = io.WriteString(w, answer) //nolint:gosec // SDP of validated tokens, not HTML
}

// addICEServers adds the TURN servers as links (RFC 9725, section 4.6). Anonymous listeners of one network share one
// user's quota.
func (s *Service) addICEServers(h http.Header, g grant) {
	for _, server := range s.cfg.ICEServers(cmp.Or(g.who.User.ID, "from "+g.network.String())) {
		for _, link := range server.Links() {
			h.Add("Link", link)
		}
	}
}

// options describes an endpoint. With a valid token it also has the ICE servers, for clients that need them before
// their offer.
func (s *Service) options(w http.ResponseWriter, r *http.Request) error {
	c, action := s.credentialOf(r, strings.HasPrefix(r.URL.Path, whipPath)), policy.Listen
	if c.publishes {
		action = policy.Stream
	}
	if g, err := s.authorize(r.Context(), c, action); err == nil {
		s.addICEServers(w.Header(), g)
	}
	w.Header().Set("Accept-Post", sdpType)
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// patch trickles ICE candidates or restarts ICE. The session's URL authorizes it.
func (s *Service) patch(w http.ResponseWriter, r *http.Request) error {
	fragment, err := readBody(w, r, fragmentType)
	if err != nil {
		return err
	}
	a, err := s.forward(r, fragment)
	switch {
	case err != nil:
		return err
	case a.Fragment == "":
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", fragmentType)
		w.Header().Set("Etag", a.ETag)
		_, _ = io.WriteString(w, a.Fragment) // the client may have gone
	}
	return nil
}

// end ends a session. The session's URL authorizes it.
func (s *Service) end(w http.ResponseWriter, r *http.Request) error {
	if _, err := s.forward(r, ""); err != nil {
		return err
	}
	wire.WriteJSON(w, http.StatusOK, struct{}{}) // OBS accepts no other status
	return nil
}
