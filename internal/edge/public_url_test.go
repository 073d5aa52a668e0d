package edge

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyLocalPagesGetThePublicOrigin(t *testing.T) {
	t.Parallel()
	const public = "https://voice.example.org"
	for page, want := range map[string]string{
		"http://127.0.0.1:8080":    public,
		"http://localhost:8080":    public,
		"http://192.168.1.10:8080": public,
		"http://nas.local:8080":    public,
		"https://other.example":    "",
		public:                     "",
		"":                         "",
	} {
		assert.Equal(t, want, PublicOriginFor(page, public+"/"), page)
		assert.Empty(t, PublicOriginFor(page, "http://127.0.0.1:8080/"), page)
	}
}
