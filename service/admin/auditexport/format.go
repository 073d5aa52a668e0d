package auditexport

import (
	"bufio"
	"context"
	"encoding/csv"
	"encoding/json"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/service/admin/audit/auditdb"
)

// The formats of an export.
const (
	CSV       = "csv"
	JSONLines = "jsonl"
)

// ListFunc returns a page of entries, newest first. It blocks on the database.
type ListFunc func(context.Context, auditdb.Query) ([]auditdb.Entry, error)

// Write writes all entries that match filter, newest first, in constant memory.
func Write(ctx context.Context, to io.Writer, list ListFunc, filter auditdb.Query, format string) error {
	w := bufio.NewWriterSize(to, 32<<10)
	write := writeJSONLines
	if format == CSV {
		write = writeCSV
	}
	if err := write(ctx, w, list, filter); err != nil {
		return err
	}
	return w.Flush()
}

// line has the fields of the protocol's AuditEntry.
type line struct {
	ID      int64          `json:"id"`
	Time    int64          `json:"time"`
	Action  string         `json:"action"`
	Actor   identity.User  `json:"actor,omitzero"`
	Address string         `json:"address,omitempty"`
	Target  identity.User  `json:"target,omitzero"`
	Room    string         `json:"room,omitempty"`
	Details map[string]any `json:"details,omitempty"`
}

func writeJSONLines(ctx context.Context, to io.Writer, list ListFunc, filter auditdb.Query) error {
	return auditdb.Each(ctx, list, filter, func(e auditdb.Entry) error {
		return encode(to, line{
			ID: e.ID, Time: e.At.UnixMilli(), Action: e.Action, Address: addressOf(e), Room: e.Room, Details: e.Details,
			Actor:  identity.User{ID: e.Actor, Name: e.ActorName},
			Target: identity.User{ID: e.Target, Name: e.TargetName},
		})
	})
}

func writeCSV(ctx context.Context, to io.Writer, list ListFunc, filter auditdb.Query) error {
	// Without a byte order mark, Excel reads the file in the system's code page.
	const header = "\uFEFFid,time_utc,action,actor_id,actor_name,address,target_id,target_name,room,details\r\n"
	if _, err := io.WriteString(to, header); err != nil {
		return err
	}
	rows := csv.NewWriter(to)
	rows.UseCRLF = true
	err := auditdb.Each(ctx, list, filter, func(e auditdb.Entry) error {
		var details strings.Builder
		if len(e.Details) > 0 {
			if err := encode(&details, e.Details); err != nil {
				return err
			}
		}
		cells := []string{
			strconv.FormatInt(e.ID, 10), e.At.UTC().Format(time.DateTime), e.Action, e.Actor, e.ActorName, addressOf(e),
			e.Target, e.TargetName, e.Room, strings.TrimSpace(details.String()),
		}
		for i, cell := range cells {
			cells[i] = asText(cell)
		}
		return rows.Write(cells)
	})
	if err != nil {
		return err
	}
	rows.Flush()
	return rows.Error()
}

// formula matches where a spreadsheet could begin a formula: at the start of a cell, and after what other locales take
// for a separator. East Asian locales accept the full-width signs too
// (https://owasp.org/www-community/attacks/CSV_Injection).
var formula = regexp.MustCompile(`(^|[;\t\r\n])([\s\p{Zs}"]*[=+\-@＝＋－＠])`)

// asText puts an apostrophe before anything that a spreadsheet could evaluate.
func asText(cell string) string {
	if !strings.ContainsAny(cell, "=+-@＝＋－＠") {
		return cell
	}
	return formula.ReplaceAllString(cell, "$1'$2")
}

// encode writes a line of JSON without the escapes that only HTML needs.
func encode(to io.Writer, v any) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(v)
}

func addressOf(e auditdb.Entry) string {
	if !e.Address.IsValid() {
		return ""
	}
	return e.Address.String()
}
