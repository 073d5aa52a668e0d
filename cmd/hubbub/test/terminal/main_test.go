// Package terminal tests `hubbub chat` in a pseudo-terminal and in scripts.
package terminal

import (
	"os"
	"testing"

	"hubbub/test/helpers/cli"
)

func TestMain(m *testing.M) { os.Exit(cli.Main(m)) }
