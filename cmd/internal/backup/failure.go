package backup

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"hubbub/internal/redact"
)

// failureFile is in the data folder while the last scheduled backup, or its rotation, has failed. It shows commands
// what only the server can notice, such as a folder that its user or its sandbox cannot write to.
const failureFile = "backup-failure"

// LastFailure returns the time and cause of the last scheduled backup's failure, or "".
func LastFailure(data string) string {
	content, _ := os.ReadFile(filepath.Join(data, failureFile)) //nolint:gosec // the server's own; usually absent
	return strings.TrimSpace(string(content))
}

// noteOutcome ignores errors, since the log has the same.
func (s *Schedule) noteOutcome(failure error) {
	server, err := s.cfg.Server()
	if err != nil || server.Data == "" {
		return
	}
	file := filepath.Join(server.Data, failureFile)
	if failure == nil {
		_ = os.Remove(file)
		return
	}
	text := time.Now().Format("2006-01-02 15:04 MST: ") + redact.Credentials(failure.Error()) + "\n"
	_ = os.WriteFile(file, []byte(text), 0o600)
}

// recallFailure makes a standalone server retry a backup that failed before its start. A cluster's record has it.
func (s *Schedule) recallFailure() {
	server, err := s.cfg.Server()
	if err != nil || server.Data == "" || s.cfg.Shared != nil {
		return
	}
	failure := LastFailure(server.Data)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.record.Failure = failure
}
