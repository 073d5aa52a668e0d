package process

import (
	"regexp"
	"strconv"
)

// Addresses are those that a server bound when configured with port 0.
type Addresses struct {
	Admin      string // http:// and host and port
	MediaPorts []int  // one per media worker
}

var (
	servingLine = regexp.MustCompile(`"msg":"serving".*"admin":"([^"]+)".*"media":"[^"]*ports ([0-9, ]+)\)".*\n`)
	number      = regexp.MustCompile(`[0-9]+`)
)

// findAddresses reads them from the server's log.
func findAddresses(log []byte) (a Addresses, found bool) {
	match := servingLine.FindSubmatch(log)
	if match == nil {
		return a, false
	}
	a.Admin = "http://" + string(match[1])
	for _, port := range number.FindAll(match[2], -1) {
		n, _ := strconv.Atoi(string(port)) // it has nothing but digits
		a.MediaPorts = append(a.MediaPorts, n)
	}
	return a, true
}
