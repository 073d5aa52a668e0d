package settings

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMediaHostIsAnAddressOrAName(t *testing.T) {
	for text, valid := range map[string]bool{
		"192.0.2.1": true, "2001:db8::1": true, "home.example.org": true, "Home.example.org.": true, "nas": true,
		"192.0.2.256": false, "192.0.2": false, "https://home.example.org": false, "home.example.org:7880": false, "": false,
	} {
		assert.Equal(t, valid, new(mediaHost).UnmarshalText([]byte(text)) == nil, text)
	}
}
