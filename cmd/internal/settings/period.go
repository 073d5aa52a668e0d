package settings

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Period is a time.Duration that also accepts days.
type Period time.Duration

// UnmarshalText parses days, as in "30d", or a time.ParseDuration string.
func (p *Period) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	if days, ok := strings.CutSuffix(string(text), "d"); ok {
		var n uint64
		n, err = strconv.ParseUint(days, 10, 16)
		d = time.Duration(n) * 24 * time.Hour
	}
	if err != nil || d < 0 {
		return fmt.Errorf("expected a duration such as 30d, 12h or 45m but got %q", text)
	}
	*p = Period(d)
	return nil
}
