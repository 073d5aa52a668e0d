// Package goroutines detects goroutine leaks in tests.
package goroutines

import (
	"time"

	"go.uber.org/goleak"

	"hubbub/test/helpers/wait"
)

// Main runs the tests and fails if they leak goroutines. Call it from TestMain.
func Main(m goleak.TestingM) { goleak.VerifyTestMain(waiting{m}) }

// VerifyNone fails the test if goroutines not ignored by the options remain.
func VerifyNone(t goleak.TestingT, options ...goleak.Option) {
	await(options...)
	goleak.VerifyNone(t, options...)
}

// waiting runs tests, and waits until all goroutines have ended.
type waiting struct{ goleak.TestingM }

func (w waiting) Run() int {
	code := w.TestingM.Run()
	await()
	return code
}

// await waits for goroutines to exit. goleak alone allows less than half a second.
func await(options ...goleak.Option) {
	for deadline := time.Now().Add(wait.Timeout); goleak.Find(options...) != nil && time.Now().Before(deadline); {
		continue // Find waits between its attempts
	}
}
