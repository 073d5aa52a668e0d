package conversation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/service/chat/files/filedb"
)

const (
	maxFiles  = 10
	maxFileID = 64 // characters
)

// checkFiles validates a message's file IDs.
func checkFiles(ids []string) error {
	if len(ids) > maxFiles {
		return wire.Invalid("files has %d IDs, the maximum is %d", len(ids), maxFiles)
	}
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return wire.Invalid("files contains the ID %.64q twice", id)
		}
		if id == "" || len(id) > maxFileID {
			return wire.Invalid("files contains the invalid ID %.64q", id)
		}
	}
	return nil
}

// checkText validates a message's text, which may be empty if it has files.
func checkText(text string, files int) error {
	if text == "" && files > 0 {
		return nil
	}
	if err := caller.CheckText(text); err != nil {
		return err
	}
	return nil
}

// withFiles renders a message for clients without attachment support, with one line per file.
func withFiles(text string, files []filedb.File) string {
	if len(files) == 0 {
		return text
	}
	var lines strings.Builder
	lines.WriteString(text)
	for _, f := range files {
		if lines.Len() > 0 {
			lines.WriteByte('\n')
		}
		if f.Kind == filedb.KindVoice {
			length := time.Duration(f.Duration) * time.Millisecond
			fmt.Fprintf(&lines, "🎤 %d:%02d", int(length.Minutes()), int(length.Seconds())%60)
			continue
		}
		lines.WriteString("📎 " + f.Name)
	}
	return lines.String()
}
