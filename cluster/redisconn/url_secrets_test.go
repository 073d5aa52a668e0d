package redisconn

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestURLErrorsHideUnescapedPasswords(t *testing.T) {
	t.Parallel()
	for _, url := range []string{
		"redis://:SECRET/x@host", "redis://user:1/SECRET@host/0", "redis://user:1?SECRET@host",
		"redis://user:SECRET#x@host",
		"redis://user:SECRET", "redis://user:%SECRET@host", "redis+sentinel://host?master_name=m&password=%SECRET",
	} {
		err := CheckURL(url)
		require.Error(t, err, url)
		require.NotContains(t, err.Error(), "SE", url)
	}
}
