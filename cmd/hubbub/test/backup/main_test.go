// Package backup tests the binary's commands for stored data: backup, restore, doctor, migrate and account changes.
package backup

import (
	"os"
	"testing"

	"hubbub/test/helpers/cli"
)

func TestMain(m *testing.M) { os.Exit(cli.Main(m)) }

// The names in a data folder, which are part of the stored format.
const (
	databaseFile = "hubbub.db"
	filesFolder  = "files"
	keyFile      = "api-key"
	addressFile  = "address"
)
