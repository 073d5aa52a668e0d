package trunk

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestEachKeyCountsOnceHoweverItArrives(t *testing.T) {
	methods := map[byte]keyMethods{'e': keyByEvent, 'i': keyByInfo, 't': keyByTone}
	for arrivals, want := range map[string]string{
		"e1 i1 e1 i1 i2 e2":    "112",
		"e1 e1 e2 i1 i1 i2":    "112",
		"e1 i1 i2 e3 i3":       "123",
		"e6 i* i6":             "6*6",
		"e6 wait i6":           "66",
		"t1 t1 t2":             "112",
		"t1 e1 i1 e2 t2 t* t6": "12",
		"e6 end t* t6":         "6*6",
		"i6 end t* t6":         "6",
	} {
		k, now, got := keypad{keys: make(chan byte, maxKeys)}, time.Now(), ""
		for arrival := range strings.FieldsSeq(arrivals) {
			switch arrival {
			case "wait":
				now = now.Add(2 * maxKeyLag)
			case "end":
				k.endEvents()
			default:
				k.merge(now, arrival[1], methods[arrival[0]])
			}
		}
		for len(k.keys) > 0 {
			got += string(<-k.keys)
		}
		assert.Equal(t, want, got, arrivals)
	}
}
