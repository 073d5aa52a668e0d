package webhook

import (
	"context"
	"net/http"
	"slices"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/redact"
	"hubbub/service/integration/webhook/webhookdb"
)

// View is the webhook status for operators.
type View struct {
	Receivers []ReceiverView `json:"receivers"`
	Queues    []QueueView    `json:"queues"` // oldest first
}

// ReceiverView is the status of a receiver on the queried node.
type ReceiverView struct {
	Name    string   `json:"name"`
	URL     string   `json:"url"` // scheme and host only: the rest may contain a credential
	Events  []string `json:"events"`
	Waiting int      `json:"waiting"`
	Gone    bool     `json:"gone"` // it has answered 410
	State   State    `json:"state"`
	// PausedUntil is set in the state Paused.
	PausedUntil time.Time `json:"pausedUntil,omitzero"`
}

// State summarizes how deliveries to a receiver are going.
type State string

// The states of a receiver. The first one that applies is shown.
const (
	Gone        State = "gone"        // it has responded with 410
	Paused      State = "paused"      // it has asked for a pause
	Failing     State = "failing"     // the last attempt of an undelivered event failed
	Unconfirmed State = "unconfirmed" // it has never accepted an event at its URL
	OK          State = "ok"
)

// QueueView is a receiver's backlog for one subject.
type QueueView struct {
	Receiver string    `json:"receiver"`
	About    string    `json:"about"`
	Waiting  int       `json:"waiting"`
	Since    time.Time `json:"since"`
	Next     time.Time `json:"next"`     // attempt
	Attempts int       `json:"attempts"` // that have failed
	Error    string    `json:"error"`    // of the last one
}

// Changed is how many queues or events an operator has changed.
type Changed struct {
	Changed int64 `json:"changed"`
}

// maxQueues limits the queues in a View.
const maxQueues = 1000

// DisabledAdminHandler serves the operator API of a node without receivers: its backlog is empty.
func DisabledAdminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteJSON(w, http.StatusOK, View{Receivers: []ReceiverView{}, Queues: []QueueView{}})
	})
	return mux
}

// AdminHandler serves the operator API: GET lists the backlog, PUT retries a receiver's events now, and DELETE drops
// them. The query parameter about selects a subject, and first only the oldest event.
func (h *Hooks) AdminHandler() http.Handler {
	mux := http.NewServeMux()
	serve := func(pattern string, f func(r *http.Request) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			result, err := f(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			wire.WriteJSON(w, http.StatusOK, result)
		})
	}
	of := func(r *http.Request) webhookdb.Queue {
		return webhookdb.Queue{Receiver: r.PathValue("receiver"), Subject: r.URL.Query().Get("about")}
	}
	serve("GET /", func(r *http.Request) (any, error) { return h.View(r.Context()) })
	serve("PUT /{receiver}", func(r *http.Request) (any, error) {
		err := h.store.Resume(r.Context(), r.PathValue("receiver"))
		if err != nil {
			return nil, err
		}
		n, err := h.store.TryNow(r.Context(), of(r), time.Now())
		h.enable(r.PathValue("receiver"))
		h.Wake()
		return Changed{n}, err
	})
	serve("DELETE /{receiver}", func(r *http.Request) (any, error) {
		n, err := h.store.Drop(r.Context(), of(r), r.URL.Query().Has("first"), time.Now())
		return Changed{n}, err
	})
	return mux
}

// View returns the state of the receivers and their backlog.
func (h *Hooks) View(ctx context.Context) (View, error) {
	waiting, err := h.store.Count(ctx)
	if err != nil {
		return View{}, err
	}
	queues, err := h.store.List(ctx, maxQueues)
	if err != nil {
		return View{}, err
	}
	v := View{Queues: make([]QueueView, 0, len(queues))}
	for _, to := range h.receivers {
		one, err := to.view(ctx)
		if err != nil {
			return View{}, err
		}
		one.Waiting = waiting[to.Name]
		v.Receivers = append(v.Receivers, one)
	}
	for _, q := range queues {
		v.Queues = append(v.Queues, QueueView{
			Receiver: q.Receiver,
			About:    q.Subject,
			Waiting:  q.Waiting,
			Since:    q.Since,
			Next:     q.Due,
			Attempts: q.Attempts,
			Error:    redact.Quoted(q.Error), // earlier releases stored the URL in it
		})
	}
	return v, nil
}

func (r *receiver) view(ctx context.Context) (ReceiverView, error) {
	h := r.hooks
	v := ReceiverView{Name: r.Name, URL: redact.URL(r.URL), Events: r.Events, Gone: h.isGone(r.Receiver)}
	if len(v.Events) == 0 {
		v.Events = slices.DeleteFunc(Kinds(), func(kind string) bool { return !isDefault(kind) })
	}
	status, err := h.store.Status(ctx, r.endpoint())
	if err != nil {
		return v, err
	}
	failing, err := h.store.Failing(ctx, r.Name)
	switch {
	case v.Gone:
		v.State = Gone
	case time.Now().Before(status.PausedUntil):
		v.State, v.PausedUntil = Paused, status.PausedUntil
	case failing:
		v.State = Failing
	case !status.Confirmed:
		v.State = Unconfirmed
	default:
		v.State = OK
	}
	return v, err
}
