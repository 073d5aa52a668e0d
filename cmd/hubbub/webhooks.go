package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/service/integration/webhook"
)

// openWebhooks configures the webhook receivers. Without a database, pending events are queued in memory.
func openWebhooks(
	ctx context.Context, cfg *settings.Server, database *storage.DB, log *slog.Logger,
) (to webhook.Settings, closeQueue func() error, err error) {
	closeQueue = func() error { return nil }
	if to.Receivers, err = webhook.AssignSecrets(cfg.Webhook, cfg.WebhookSecret); err != nil {
		return to, closeQueue, &settings.Error{Setting: "webhook", Problem: err.Error()}
	}
	if database != nil || len(to.Receivers) == 0 {
		return to, closeQueue, nil
	}
	if to.Memory, err = storage.Open(ctx, storage.Location{Memory: true}, log); err != nil {
		return to, closeQueue, err
	}
	log.Warn("no database: pending webhook events will be lost on shutdown", "hint", "--database=postgres://…")
	return to, to.Memory.Close, nil
}

// webhooksCommand inspects and manages the webhook queues.
type webhooksCommand struct {
	List  listHooksCommand  `cmd:"" default:"withargs" help:"List pending events with their age and last error."`
	Retry retryHooksCommand `cmd:"" help:"Retry a receiver's pending events now, even after a 410 Gone."`
	Drop  dropHooksCommand  `cmd:"" help:"Delete a receiver's pending events."`
}

type listHooksCommand struct {
	adminClient
}

// Run prints one line per receiver and one per pending queue.
func (c *listHooksCommand) Run(stdout results) error {
	var view webhook.View
	if err := c.request(http.MethodGet, "/debug/webhooks/", &view); err != nil {
		return err
	}
	var receivers, queues table
	receivers.row("RECEIVER", "WAITING", "STATE", "URL")
	for _, r := range view.Receivers {
		receivers.row(r.Name, r.Waiting, describeState(r), r.URL)
	}
	if c.JSON || len(view.Queues) == 0 {
		return c.print(stdout, view, &receivers)
	}
	queues.row("RECEIVER", "ABOUT", "WAITING", "SINCE", "FAILED", "NEXT ATTEMPT", "LAST ERROR")
	for _, q := range view.Queues {
		next := "now"
		if wait := time.Until(q.Next).Round(time.Second); wait > 0 {
			next = "in " + wait.String()
		}
		queues.row(q.Receiver, q.About, q.Waiting, q.Since.Local().Format(time.DateTime), q.Attempts, next, q.Error)
	}
	if err := receivers.writeTo(stdout); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(stdout); err != nil {
		return err
	}
	return queues.writeTo(stdout)
}

func describeState(r webhook.ReceiverView) string {
	switch {
	case r.Gone:
		return "gone (410)"
	case r.State == webhook.Paused:
		return "paused for " + max(0, time.Until(r.PausedUntil)).Round(time.Second).String()
	case r.State == "": // node runs an older release
		return "unknown"
	}
	return string(r.State)
}

// hookSelector selects the queues that a command acts on.
type hookSelector struct {
	adminClient
	Receiver string `arg:"" help:"The receiver's name."`
	About    string `placeholder:"SUBJECT" help:"Only events with this subject, as listed: \"room tea\"."`
}

func (c *hookSelector) change(method string, query url.Values) (int64, error) {
	if c.About != "" {
		query.Set("about", c.About)
	}
	var done webhook.Changed
	err := c.request(method, "/debug/webhooks/"+url.PathEscape(c.Receiver)+"?"+query.Encode(), &done)
	return done.Changed, err
}

type retryHooksCommand struct {
	hookSelector
}

// Run retries the selected queues and prints their number.
func (c *retryHooksCommand) Run(stdout results) error {
	n, err := c.change(http.MethodPut, make(url.Values))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "%s: retrying %d queues\n", c.Receiver, n)
	return err
}

type dropHooksCommand struct {
	hookSelector
	First bool `help:"Delete only the oldest event of each subject, which blocks the later ones."`
}

// Run deletes the selected events and prints their number.
func (c *dropHooksCommand) Run(stdout results) error {
	query := make(url.Values)
	if c.First {
		query.Set("first", "")
	}
	n, err := c.change(http.MethodDelete, query)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "%d events dropped\n", n)
	return err
}
