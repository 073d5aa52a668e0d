package trunk

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Session timers (RFC 4028) end a call whose BYE was lost. We use them whenever the other side asks.
const (
	minInterval            = 90 * time.Second
	statusIntervalTooSmall = 422
)

// terms are the negotiated session timer. The zero value means none.
type terms struct {
	interval  time.Duration
	weRefresh bool
}

func minIntervalHeader() sip.Header { return sip.NewHeader("Min-SE", seconds(minInterval)) }

func seconds(d time.Duration) string { return strconv.Itoa(int(d / time.Second)) }

// parseSeconds returns 0 for anything but a number.
func parseSeconds(text string) time.Duration {
	n, _ := strconv.ParseUint(strings.TrimSpace(text), 10, 31) // the maximum if too large
	return time.Duration(n) * time.Second
}

func sessionExpires(m sip.Message) (interval time.Duration, refresher string) {
	number, parameters, _ := strings.Cut(firstOf(m, "Session-Expires", "x"), ";")
	for parameter := range strings.SplitSeq(strings.ToLower(parameters), ";") {
		if name, value, _ := strings.Cut(parameter, "="); strings.TrimSpace(name) == "refresher" {
			refresher = strings.TrimSpace(value)
		}
	}
	return parseSeconds(number), refresher
}

func supportsTimers(req *sip.Request) bool {
	return slices.Contains(tokensOf(req, "Supported", "k", "Require"), "timer")
}

// termsFor returns the terms for a request (section 9), or false if its interval is too short.
func termsFor(req *sip.Request) (terms, bool) {
	interval, refresher := sessionExpires(req)
	switch {
	case interval == 0:
		return terms{}, true
	case !supportsTimers(req): // a proxy has added the header, and the caller could not handle a rejection
		return terms{max(interval, minInterval), true}, true
	}
	return terms{interval, refresher == "uas"}, interval >= minInterval
}

// confirm adds the terms to a success.
func (t terms) confirm(req *sip.Request, res *sip.Response) {
	if t.interval == 0 {
		return
	}
	refresher := ";refresher=uac"
	if t.weRefresh {
		refresher = ";refresher=uas"
	}
	res.AppendHeader(sip.NewHeader("Session-Expires", seconds(t.interval)+refresher))
	if supportsTimers(req) {
		res.AppendHeader(sip.NewHeader("Require", "timer"))
	}
}

// termsIn returns the terms in the success of our own request (section 7.2).
func termsIn(res *sip.Response) terms {
	interval, refresher := sessionExpires(res)
	if interval == 0 {
		return terms{}
	}
	return terms{max(interval, minInterval), refresher != "uas"}
}

// sessionTimer is safe for concurrent use.
type sessionTimer struct {
	mu sync.Mutex
	terms
	since time.Time
}

func (s *sessionTimer) restart(t terms) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.terms, s.since = t, time.Now()
}

// check reports whether we must refresh the session, or whether it has expired (section 10).
func (s *sessionTimer) check(now time.Time) (t terms, due, expired bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	age := now.Sub(s.since)
	if s.interval == 0 {
		return s.terms, false, false
	}
	if s.weRefresh {
		return s.terms, age >= s.interval/2, age >= s.interval
	}
	return s.terms, false, age >= s.interval-min(32*time.Second, s.interval/3)
}
