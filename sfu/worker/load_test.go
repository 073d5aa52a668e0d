package worker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// busy runs the windows of a span, in which the worker is at work for a share of the time.
func (o *overload) busy(span time.Duration, share float64, mergedPercent uint64) bool {
	for range span / loadWindow {
		s := o.last
		s.at, s.worked = s.at+loadWindow, s.worked+time.Duration(share*float64(loadWindow))
		s.packets, s.merged = s.packets+100, s.merged+mergedPercent
		o.observe(s)
	}
	return o.on
}

func TestOverloadStartsNearSaturationAndEndsWhenTheLoadFalls(t *testing.T) {
	var o overload
	assert.False(t, o.busy(time.Minute, 0.7, 0))
	assert.False(t, o.busy(loadWindow, 1, 0), "one hiccup")
	assert.False(t, o.busy(time.Second, 0.1, 0))
	assert.True(t, o.busy(2*loadWindow, 0.8, 0))
	assert.True(t, o.busy(time.Hour, 0.38, 90), "merging itself has lowered the load")
	assert.True(t, o.busy(shortestCalm-loadWindow, 0.2, 90))
	assert.False(t, o.busy(loadWindow, 0.2, 90))
}

func TestOverloadThatKeepsReturningLastsLonger(t *testing.T) {
	var o overload
	for _, calm := range []time.Duration{shortestCalm, 2 * shortestCalm, 4 * shortestCalm} {
		o.busy(time.Second, 1, 0)
		assert.True(t, o.busy(calm-time.Second, 0.1, 90))
		assert.False(t, o.busy(time.Second, 0.1, 90))
	}
	o.busy(relapseTime, 0.1, 0)
	o.busy(time.Second, 1, 0)
	assert.False(t, o.busy(shortestCalm, 0.1, 90))
}
