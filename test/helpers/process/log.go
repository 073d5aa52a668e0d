package process

import (
	"sync"

	"hubbub/test/helpers/logcapture"
)

// log collects what the process writes, and looks for its addresses there.
type log struct {
	logcapture.Text

	mu      sync.Mutex
	serving chan Addresses // once, from the line that has them
}

func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n, err := l.Text.Write(p)
	if l.serving != nil {
		if a, ok := findAddresses([]byte(l.String())); ok {
			l.serving <- a
			l.serving = nil
		}
	}
	return n, err
}
