// Command authority runs Pebble for browser tests until its standard input is closed.
package main

import (
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"

	"hubbub/test/helpers/acme"
)

func main() {
	address := flag.String("address", "127.0.0.1", "IP address that every name leads to")
	port := flag.Int("port", 443, "port there that proves a name")
	folder := flag.String("folder", ".",
		"where root.pem and server.pem are written: what signs, and the authority's own certificate")
	flag.Parse()
	if err := run(*address, *port, *folder); err != nil {
		log.Fatal(err)
	}
}

func run(address string, port int, folder string) error {
	a, err := acme.Start(net.ParseIP(address), port)
	if err != nil {
		return err
	}
	for name, der := range map[string][]byte{"root.pem": a.Root.Raw, "server.pem": a.Server.Raw} {
		encoded := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
		if err := os.WriteFile(filepath.Join(folder, name), encoded, 0o600); err != nil {
			return err
		}
	}
	fmt.Println(a.Directory)
	_, _ = io.Copy(io.Discard, os.Stdin)
	return a.Close()
}
