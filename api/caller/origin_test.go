package caller

import "testing"

func TestRemoteOriginDetection(t *testing.T) {
	for origin, elsewhere := range map[string]bool{
		"": false, "null": false, "capacitor://localhost": false,
		"http://localhost:8080": false, "http://tea.localhost": false, "http://127.0.0.1:8080": false,
		"http://[::1]": false, "http://127.0.0.9": false,
		"https://voice.example.org": true, "http://192.168.1.5:8080": true, "https://localhost.example.org": true,
		"http://[2001:db8::1]:8080": true,
	} {
		if got := (Caller{Origin: origin}).HasRemoteOrigin(); got != elsewhere {
			t.Errorf("%q: %v", origin, got)
		}
	}
}
