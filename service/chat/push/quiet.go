package push

import (
	"time"
	_ "time/tzdata" // for machines without it

	"hubbub/api/wire"
	"hubbub/service/chat/push/pushdb"
)

const minutesOfDay = 24 * 60

// quietObject is a QuietHours of the protocol: the daily period in which an account gets no notifications.
type quietObject struct {
	// Minutes after midnight, 0 to 1439. If greater than `to`, the period spans midnight.
	From int `json:"from"`
	// Minutes after midnight.
	To int `json:"to"`
	// IANA time zone, such as `Europe/Berlin`.
	Zone string `json:"zone"`
}

func checkQuiet(q quietObject) error {
	if q.From < 0 || q.From >= minutesOfDay || q.To < 0 || q.To >= minutesOfDay || q.From == q.To {
		return wire.Invalid("from (%d) and to (%d) must differ and be between 0 and %d", q.From, q.To, minutesOfDay-1)
	}
	if _, err := time.LoadLocation(q.Zone); err != nil || q.Zone == "" || q.Zone == "Local" {
		return wire.Invalid("zone %.64q is not in the IANA database", q.Zone)
	}
	return nil
}

// isQuiet reports whether now is within the quiet hours.
func isQuiet(q *pushdb.Quiet, now time.Time) bool {
	if q == nil {
		return false
	}
	zone, err := time.LoadLocation(q.Zone)
	if err != nil {
		return false // validated when set
	}
	local := now.In(zone)
	minute := local.Hour()*60 + local.Minute()
	if q.From < q.To {
		return minute >= q.From && minute < q.To
	}
	return minute >= q.From || minute < q.To
}
