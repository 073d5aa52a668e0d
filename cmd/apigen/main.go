// Command apigen generates the OpenRPC and OpenAPI documents, the protocol reference, the permissions and the types of
// the TypeScript and Go clients from the server's Go declarations. Run it in the repository root.
package main

import (
	"fmt"
	"os"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "apigen:", err)
		os.Exit(1)
	}
}

func run() error {
	files, err := generate(".")
	if err != nil {
		return err
	}
	for path, text := range files {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// generate returns the generated files, keyed by path relative to the repository root.
func generate(root string) (map[string][]byte, error) {
	p, err := readProtocol(root)
	if err != nil {
		return nil, err
	}
	openAPI, err := p.openAPI()
	if err != nil {
		return nil, err
	}
	goClient, err := p.goClient(goClientTypes)
	if err != nil {
		return nil, err
	}
	return map[string][]byte{
		"api/spec/openapi.json":        openAPI,
		"api/spec/openrpc.json":        p.openRPC(),
		"docs/protocol/permissions.md": p.permissions(),
		"docs/protocol/reference.md":   p.reference(),
		"signaling/client/protocol.go": goClient,
		"web/client/src/core/wire.ts":  p.typeScript(),
	}, nil
}
