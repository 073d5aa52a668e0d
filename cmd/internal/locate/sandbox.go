package locate

import (
	"path/filepath"
	"slices"
	"strings"
)

// sandbox is where the systemd service may write (systemd.exec(5), "Sandboxing"). The zero value allows any folder.
type sandbox struct {
	readOnly  bool     // outside of writable
	writable  []string // folders
	invisible []string // folders, even if they are listed as writable
}

func (m Machine) sandboxOf(u unit) sandbox {
	isOn := func(name string) bool { return slices.Contains([]string{"yes", "true", "on", "1"}, u.last(name)) }
	all := func(name string) []string { return words(strings.Join(u[name], " ")) }
	s := sandbox{readOnly: u.last("ProtectSystem") == "strict" || isOn("DynamicUser")}
	for _, name := range all("StateDirectory") {
		s.writable = append(s.writable,
			filepath.Join(m.Root+stateFolder, name), filepath.Join(m.Root+stateFolder, "private", name))
	}
	for _, path := range slices.Concat(all("ReadWritePaths"), all("BindPaths")) {
		s.writable = append(s.writable, strings.Split(strings.TrimLeft(path, "-+"), ":")...)
	}
	s.writable = append(s.writable, m.Root+"/tmp", m.Root+"/var/tmp")
	if isOn("ProtectHome") {
		s.invisible = []string{m.Root + "/home", m.Root + "/root", m.Root + "/run/user"}
	}
	return s
}

// Obstacle returns why the systemd service cannot write to a folder, whatever its permissions, or "".
func (s *Server) Obstacle(folder string) string {
	if target, err := filepath.EvalSymlinks(folder); err == nil && s.sandbox.obstacle(target) == "" {
		return ""
	}
	return s.sandbox.obstacle(folder)
}

func (s sandbox) obstacle(folder string) string {
	contains := func(parent string) bool { return IsWithin(folder, parent) }
	switch {
	case slices.ContainsFunc(s.invisible, contains):
		return "it cannot see home folders, so choose another one"
	case s.readOnly && !slices.ContainsFunc(s.writable, contains):
		return "add the folder to ReadWritePaths= with `systemctl edit hubbub`"
	}
	return ""
}

// IsWithin reports whether path is folder or below it. It does not follow links.
func IsWithin(path, folder string) bool {
	return strings.HasPrefix(filepath.Clean(path)+"/", filepath.Clean(folder)+"/")
}
