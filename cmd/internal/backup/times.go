package backup

import "time"

const day = 24 * time.Hour

// Times says when backups are due.
type Times struct {
	// Interval is the time between backups. With a Zone, it divides a day or is a number of days.
	Interval time.Duration
	// Zone, if not nil, ties the backups to the time At on its clocks.
	Zone *time.Location
	At   time.Duration // after midnight
}

// After returns when the backup after one at last is due.
//
// Times are those on the clock, so a daily backup happens once on the days when daylight saving time begins or ends.
func (t Times) After(last time.Time) time.Time {
	if t.Zone == nil || last.IsZero() {
		return last.Add(t.Interval)
	}
	year, month, date := last.In(t.Zone).Date()
	step := min(t.Interval, day)
	on := func(offset time.Duration) time.Time {
		return time.Date(year, month, date, 0, 0, int(offset/time.Second), 0, t.Zone)
	}
	offset := t.At - 2*day
	for !on(offset).After(last) {
		offset += step
	}
	return on(offset + t.Interval - step)
}
