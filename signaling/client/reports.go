package client

import "context"

// Report reports a message or a user to the moderators, and returns the report's ID.
func (c *Client) Report(ctx context.Context, p ReportParams) (string, error) {
	return invokeField[string](ctx, c, "id", "report", p)
}

// Reports lists the reports that the user may review.
func (c *Client) Reports(ctx context.Context, p ReportsParams) (ReportPage, error) {
	return invoke[ReportPage](ctx, c, "reports", p)
}

// ResolveReport closes a report as "actioned" or "dismissed".
func (c *Client) ResolveReport(ctx context.Context, id, outcome string) (UserReport, error) {
	return invokeField[UserReport](ctx, c, "report", "resolve_report", object{"report": id, "outcome": outcome})
}
