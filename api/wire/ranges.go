package wire

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"
)

// intRange is the range of an integer parameter.
type intRange struct {
	least, most int64
	// saturates replaces a value outside the range by the nearest one, instead of refusing it.
	saturates bool
}

// maxPosition leaves a query room to add to a position without overflowing a 32-bit column.
const maxPosition = 2_000_000_000

var (
	// columnRange fits every integer column.
	columnRange = intRange{least: math.MinInt32, most: math.MaxInt32}
	// millisecondRange fits a time.Duration, and has the Unix times of two centuries.
	millisecondRange = intRange{least: math.MinInt64 / 1_000_000, most: math.MaxInt64 / 1_000_000}
	// positionRange is for places in a sequence and upper bounds, where clients send a huge number for "the end".
	positionRange = intRange{least: -maxPosition, most: maxPosition, saturates: true}
)

// rangeOf returns a parameter's range: that of a tag such as range:"1,200", or else the one that its name implies
// throughout the protocol.
func rangeOf(f reflect.StructField, name string) intRange {
	if tag, tagged := f.Tag.Lookup("range"); tagged {
		var r intRange
		if _, err := fmt.Sscanf(tag, "%d,%d", &r.least, &r.most); err != nil {
			panic(fmt.Sprintf("jsonrpc: range of param %s: %v", name, err))
		}
		return r
	}
	switch name {
	case "ttl", "duration", "since", "until":
		return millisecondRange
	case "seq", "reply", "before", "after", "around", "changed", "maxHeight":
		return positionRange
	}
	return columnRange
}

// Position limits a sequence number from a URL to the range that it has as a parameter.
func Position(n int) int { return min(max(n, -maxPosition), maxPosition) }

func (r intRange) read(name string, raw json.RawMessage, v reflect.Value) *Error {
	var n int64
	if json.Unmarshal(raw, &n) != nil {
		return InvalidParams("%s is not an integer", name)
	}
	return r.set(name, n, v)
}

func (r intRange) set(name string, n int64, v reflect.Value) *Error {
	within := min(max(n, r.least), r.most)
	if within != n && !r.saturates || v.OverflowInt(within) {
		return Invalid("%s is %d, must be between %d and %d", name, n, r.least, r.most)
	}
	v.SetInt(within)
	return nil
}

// checkRanges applies the ranges to the integers of a struct that encoding/json has decoded.
func checkRanges(prefix string, object reflect.Value) (invalidErr *Error) {
	for i := 0; i < object.NumField() && invalidErr == nil; i++ {
		f, v := object.Type().Field(i), reflect.Indirect(object.Field(i))
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case !f.IsExported():
		case v.Kind() == reflect.Int:
			invalidErr = rangeOf(f, name).set(prefix+"."+name, v.Int(), v)
		case v.Kind() == reflect.Struct:
			invalidErr = checkRanges(prefix+"."+name, v)
		}
	}
	return invalidErr
}
