package cluster

import (
	"fmt"
	"net"
	"os"
	"os/exec"

	"hubbub/test/helpers/wait"
)

const redisPort = "21379"

// redis is a redis-server without persistence, so a crash loses all data.
type redis struct {
	host string
	cmd  *exec.Cmd
}

func (r *redis) address() string { return net.JoinHostPort(r.host, redisPort) }

// start runs the server, unless it is running, and waits until it listens.
func (r *redis) start() error {
	if r.cmd != nil && r.cmd.ProcessState == nil {
		return nil
	}
	r.cmd = exec.Command("redis-server", "--bind", r.host, "--port", redisPort, "--save", "", "--appendonly", "no",
		"--protected-mode", "no", "--dir", os.TempDir())
	if err := r.cmd.Start(); err != nil {
		return fmt.Errorf("starting redis-server: %w", err)
	}
	if !poll(wait.Timeout, func() bool { return listens(r.address()) }) {
		return fmt.Errorf("redis-server does not listen at %s", r.address())
	}
	return nil
}

// kill simulates a crash, if the server is running.
func (r *redis) kill() {
	if r.cmd.Process != nil && r.cmd.ProcessState == nil {
		_ = r.cmd.Process.Kill() // it may have exited already
		_ = r.cmd.Wait()         // reports the kill
	}
}

// listens reports whether a server accepts connections.
func listens(address string) bool {
	conn, err := net.Dial("tcp", address)
	return err == nil && conn.Close() == nil
}
