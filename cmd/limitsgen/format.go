package main

import (
	"strconv"
	"strings"
	"time"
)

// The formats take positive values and never round, so that the page states the exact limit.

type unit struct {
	size             int64
	singular, plural string
}

func formatCount(n int64) string {
	digits := strconv.FormatInt(n, 10)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}

// inLargestUnit formats n in the first of the units that divides it. It returns false if none does.
func inLargestUnit(n int64, units []unit) (string, bool) {
	for _, u := range units {
		if n == u.size {
			return "1 " + u.singular, true
		}
		if n%u.size == 0 {
			return formatCount(n/u.size) + " " + u.plural, true
		}
	}
	return "", false
}

func formatBytes(n int64) string {
	text, _ := inLargestUnit(n, []unit{
		{1 << 30, "GiB", "GiB"},
		{1 << 20, "MiB", "MiB"},
		{1 << 10, "KiB", "KiB"},
		{1, "byte", "bytes"},
	})
	return text
}

func formatDuration(nanoseconds int64) string {
	text, isWhole := inLargestUnit(nanoseconds, []unit{
		{int64(24 * time.Hour), "day", "days"},
		{int64(time.Hour), "hour", "hours"},
		{int64(time.Minute), "minute", "minutes"},
		{int64(time.Second), "s", "s"},
	})
	if isWhole {
		return text
	}
	return strconv.FormatFloat(time.Duration(nanoseconds).Seconds(), 'f', -1, 64) + " s"
}

func formatMillis(milliseconds int64) string {
	return formatDuration(milliseconds * int64(time.Millisecond))
}

func formatPerSecond(n int64) string {
	return formatCount(n) + "/s"
}

// formatInterval formats the rate of one event per interval.
func formatInterval(nanoseconds int64) string {
	const second = int64(time.Second)
	dividesSecond := second%nanoseconds == 0
	if dividesSecond {
		return formatPerSecond(second / nanoseconds)
	}
	return "one per " + strings.TrimPrefix(formatDuration(nanoseconds), "1 ")
}
