package webhook

import "time"

// aboutReport is the prefix of the subject of a report's event.
const aboutReport = "report "

// reportData is a WebhookReport of the protocol: a new report. `reports` returns its content.
type reportData struct {
	// The report's ID.
	Report string `json:"report"`
	// Absent for a report from outside a room.
	Room string `json:"room,omitempty"`
}

// ReportCreated queues report.created. It does not block.
func (h *Hooks) ReportCreated(id, room string) {
	if h.wants(string(reportCreated)) {
		h.enqueue(newNote(time.Now(), func(tx *eventTx) error {
			return emit(tx, reportCreated, aboutReport+id, "", reportData{id, room})
		}))
	}
}
