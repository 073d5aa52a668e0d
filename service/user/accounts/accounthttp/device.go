package accounthttp

import (
	"strings"

	"hubbub/service/user/accounts"
)

// NewDevice issues a device that is labeled after the request's browser.
func (r *Request) NewDevice() accounts.IssuedDevice {
	return accounts.IssueDevice(describeDevice(r.UserAgent()))
}

// browsers and systems map User-Agent substrings to names. Order matters, because browsers also claim to be others.
var (
	browsers = [][2]string{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"Firefox/", "Firefox"},
		{"FxiOS/", "Firefox"},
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
	return accounts.CleanLabel(userAgent)
}
