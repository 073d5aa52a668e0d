package auditexport

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"hubbub/api/wire"
	"hubbub/service/admin/audit"
	"hubbub/service/admin/audit/auditdb"
)

// Request is an export as it is typed, in a URL or on the command line.
type Request struct {
	// `csv`, the default, or `jsonl` for one AuditEntry per line.
	Format string `json:"format,omitempty"`
	// An action such as `sign_in.failed`, or a group such as `sign_in`.
	Action string `json:"action,omitempty"`
	// A user ID, as in `audit_log`.
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
	// Only entries from this time on: Unix milliseconds, RFC 3339, or a day in UTC such as `2027-01-31`.
	Since string `json:"since,omitempty"`
	// Only entries before this time, or up to the end of this day.
	Until string `json:"until,omitempty"`
}

// Parse returns the filter and the format, or a protocol error.
func (r Request) Parse() (filter auditdb.Query, format string, err error) {
	if format = cmp.Or(r.Format, CSV); format != CSV && format != JSONLines {
		return filter, "", wire.Invalid("format is %.20q, must be csv or jsonl", format)
	}
	if err := audit.CheckAction(r.Action); err != nil {
		return filter, "", err
	}
	filter = auditdb.Query{Action: r.Action, User: r.User, Room: r.Room}
	if filter.Since, err = parseTime("since", r.Since, 0); err != nil {
		return filter, "", err
	}
	if filter.Until, err = parseTime("until", r.Until, 1); err != nil {
		return filter, "", err
	}
	return filter, format, audit.CheckQuery(filter)
}

// Details returns what the audit log records of an export.
func Details(filter auditdb.Query, format string) map[string]any {
	details := map[string]any{"format": format}
	if filter != (auditdb.Query{}) {
		details["filtered"] = true
	}
	return details
}

// minMillis is in 1973. A smaller number is meant as seconds, a year or a date.
const minMillis = 100_000_000_000

// parseTime returns Unix milliseconds, or 0 for "". A date stands for the start of the day that is days later.
func parseTime(name, text string, days int) (int64, error) {
	if text == "" {
		return 0, nil
	}
	if millis, err := strconv.ParseInt(text, 10, 64); err == nil && (millis == 0 || millis >= minMillis) {
		return millis, nil
	}
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day.AddDate(0, 0, days).UnixMilli(), nil
	}
	// An unescaped + of an offset arrives in a query as a space.
	if at, err := time.Parse(time.RFC3339, strings.ReplaceAll(text, " ", "+")); err == nil {
		return at.UnixMilli(), nil
	}
	return 0, wire.Invalid(
		"%s is %.40q, must be like 2027-01-31 or 2027-01-31T18:00:00Z, or Unix milliseconds", name, text)
}
