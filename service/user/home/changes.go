package home

import (
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/service/user/accounts"
)

// The server's settings were changed. The fields replace those of `home`.
const noticeChanged wire.Notice[serverChangedEvent] = "server_changed"

type serverChangedEvent struct {
	Name          string `json:"name"`
	Registration  string `json:"registration" enum:"invite,approve,open,closed"`
	RoomCreation  string `json:"roomCreation" enum:"members,moderators"`
	Transcription string `json:"transcription" enum:"all,members,hosts,off"`
}

// Announce notifies clients of the server's new settings. It does not block.
func Announce(clients []*online.Client, settings accounts.Settings) {
	frame := noticeChanged.Frame(serverChangedEvent(settings))
	for _, c := range clients {
		c.Send(frame)
	}
}
