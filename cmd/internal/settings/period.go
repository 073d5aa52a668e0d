package settings

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	day  = 24 * time.Hour
	year = 365 * day
)

// Period is a time.Duration that also accepts days, weeks and years.
type Period time.Duration

var (
	longUnit  = regexp.MustCompile(`^(\d+) ?((?i:d|days?|w|weeks?|y|years?))$`)
	monthUnit = regexp.MustCompile(`^(\d{1,3}) ?(M|(?i:mo|months?))$`)
	// minuteUnit matches 1m to 24m, which are more likely to be meant as months.
	minuteUnit = regexp.MustCompile(`^0*([1-9]|1\d|2[0-4])m$`)
)

// UnmarshalText parses "30d", "2w", "1y" or a time.ParseDuration string.
func (p *Period) UnmarshalText(text []byte) error {
	if match := monthUnit.FindSubmatch(text); match != nil {
		return fmt.Errorf("months differ in length: write %s instead of %q", monthsAsDays(match[1]), text)
	}
	d, err := time.ParseDuration(string(text))
	if match := longUnit.FindStringSubmatch(string(text)); match != nil {
		unit := map[string]time.Duration{"d": day, "w": 7 * day, "y": year}[strings.ToLower(match[2][:1])]
		var n int64
		if n, err = strconv.ParseInt(match[1], 10, 64); err != nil || n > int64(math.MaxInt64/unit) {
			return fmt.Errorf("%q is too long", text)
		}
		d = time.Duration(n) * unit
	}
	if err != nil || d < 0 {
		return fmt.Errorf("expected a duration such as 30d, 12h, 2w or 1y but got %q", text)
	}
	*p = Period(d)
	return nil
}

func monthsAsDays(digits []byte) string {
	months, _ := strconv.Atoi(string(digits)) // at most three digits
	return strconv.Itoa((months*365+11)/12) + "d"
}

// Retention is a Period after which data is deleted, so it refuses spellings that are easily misread. Every setting that
// deletes by age has this type.
type Retention time.Duration

// Forever is a Retention that deletes nothing.
const Forever = Retention(100 * year)

// UnmarshalText parses a Period other than a few minutes, "forever", or "off" for 0.
func (r *Retention) UnmarshalText(text []byte) error {
	if match := minuteUnit.FindSubmatch(text); match != nil {
		return fmt.Errorf(
			"%q would delete everything older than %s minutes: for months, write %s, and for minutes, %[1]s0s",
			text,
			match[1],
			monthsAsDays(match[1]),
		)
	}
	switch strings.ToLower(string(text)) {
	case "forever":
		*r = Forever
	case "off":
		*r = 0
	default:
		return (*Period)(r).UnmarshalText(text)
	}
	return nil
}
