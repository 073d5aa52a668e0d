package redact

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCredentials(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		`got "s3://AKIA:a/b@c@host/bucket"`:           `got "s3://…@host/bucket"`,
		"s3://AKIA:ALLCAPS@host and redis://:x@other": "s3://…@host and redis://…@other",
		"postgres://host/db?password=x&sslmode=off":   "postgres://host/db?password=…&sslmode=off",
		"expected postgres://USER:PASSWORD@HOST":      "expected postgres://USER:PASSWORD@HOST",
		"https://example.org, or ada@example.org":     "https://example.org, or ada@example.org",
	} {
		assert.Equal(t, want, Credentials(message))
	}
}
