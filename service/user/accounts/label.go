package accounts

import (
	"strings"
	"unicode"
)

// maxLabel limits device and passkey labels, in characters.
const maxLabel = 64

// browsers and systems map User-Agent substrings to names. Order matters, because browsers also claim to be others.
var (
	browsers = [][2]string{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"Firefox/", "Firefox"}, {"FxiOS/", "Firefox"},
		{"CriOS/", "Chrome"}, {"Chromium/", "Chromium"}, {"Chrome/", "Chrome"}, {"Safari/", "Safari"},
	}
	systems = [][2]string{
		{"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Android", "Android"}, {"Windows", "Windows"}, {"Mac OS X", "macOS"},
		{"CrOS", "ChromeOS"}, {"Linux", "Linux"},
	}
)

// describeDevice derives a device label such as "Firefox, Linux" from a User-Agent.
func describeDevice(userAgent string) string {
	var parts []string
	for _, names := range [][][2]string{browsers, systems} {
		for _, n := range names {
			if strings.Contains(userAgent, n[0]) {
				parts = append(parts, n[1])
				break
			}
		}
	}
	if len(parts) > 0 {
		return strings.Join(parts, ", ")
	}
	return cleanLabel(userAgent)
}

// cleanLabel strips unprintable characters and truncates to maxLabel.
func cleanLabel(s string) string {
	var kept []rune
	for _, r := range s {
		if unicode.IsPrint(r) && len(kept) < maxLabel {
			kept = append(kept, r)
		}
	}
	return strings.TrimSpace(string(kept))
}
