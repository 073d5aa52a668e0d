// Package outage tests what the binary keeps when it is killed, or its database fails.
package outage

import (
	"os"
	"testing"

	"hubbub/test/helpers/cli"
)

func TestMain(m *testing.M) { os.Exit(cli.Main(m)) }
