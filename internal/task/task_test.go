package task_test

import (
	"runtime"
	"testing"

	"hubbub/test/helpers/tasks"
)

// Go may be called while Wait is running. A plain sync.WaitGroup forbids that once its counter is zero: it would panic,
// or fail under the race detector.
func TestGroupGoDuringWait(t *testing.T) {
	_, all := tasks.Group(t)
	for range 1000 {
		go all.Wait()
		all.Go(runtime.Gosched)
		runtime.Gosched()
	}
}
