package client

import "context"

// ReportParams describe what to report: a message by Seq, or a User. Conversation defaults to the current room.
type ReportParams struct {
	Conversation string `json:"conversation,omitempty"`
	Seq          int    `json:"seq,omitempty"`
	User         string `json:"user,omitempty"`
	Reason       string `json:"reason"`
}

// Report reports a message or a user to the moderators, and returns the report's ID.
func (c *Client) Report(ctx context.Context, p ReportParams) (string, error) {
	return invokeField[string](ctx, c, "id", "report", p)
}

// UserReport is a report of a message or a user.
type UserReport struct {
	ID         string           `json:"id"`
	Time       int64            `json:"time"`  // Unix milliseconds
	State      string           `json:"state"` // "open", "resolved"
	User       User             `json:"user"`
	Reporter   *User            `json:"reporter"` // nil for hosts
	Reason     string           `json:"reason"`
	Room       string           `json:"room"`
	Message    *ReportedMessage `json:"message"` // nil for a report of a user
	Outcome    string           `json:"outcome"` // "actioned", "dismissed"
	ResolvedBy *User            `json:"resolvedBy"`
	ResolvedAt int64            `json:"resolvedAt"` // Unix milliseconds
}

// ReportedMessage is a copy of a message, as it was when it was reported.
type ReportedMessage struct {
	Conversation string   `json:"conversation"` // "" in an ephemeral room
	Seq          int      `json:"seq"`
	Time         int64    `json:"time"` // Unix milliseconds
	Text         string   `json:"text"`
	Files        []string `json:"files"` // names
}

// ReportsParams select a page of reports. Hosts must set Room.
type ReportsParams struct {
	Room   string `json:"room,omitempty"`
	State  string `json:"state,omitempty"`  // "open" (the default), "resolved"
	Before string `json:"before,omitempty"` // the Next of an earlier page
	Limit  int    `json:"limit,omitempty"`
}

// ReportPage is a page of reports, newest first.
type ReportPage struct {
	Reports []UserReport `json:"reports"`
	Open    int          `json:"open"` // in all pages
	Next    string       `json:"next"` // "" on the last page
}

// Reports lists the reports that the user may review.
func (c *Client) Reports(ctx context.Context, p ReportsParams) (ReportPage, error) {
	return invoke[ReportPage](ctx, c, "reports", p)
}

// ResolveReport closes a report as "actioned" or "dismissed".
func (c *Client) ResolveReport(ctx context.Context, id, outcome string) (UserReport, error) {
	return invokeField[UserReport](ctx, c, "report", "resolve_report", object{"report": id, "outcome": outcome})
}

// ReportsChangedEvent is the params of reports_changed: a report was made or resolved.
type ReportsChangedEvent struct {
	Report string `json:"report"`
	State  string `json:"state"` // "open", "resolved"
	Room   string `json:"room"`
}
