package roomcatalog

import (
	"context"

	"hubbub/api/online"
	"hubbub/api/wire"
)

// roomSettingsEvent has the room settings that clients enforce. Only they can detect user activity.
type roomSettingsEvent struct {
	Room string `json:"room"`
	// Minutes of inactivity after which the client leaves the room. 0 disables it.
	Idle int `json:"idle"`
	// The room that the client then joins, if any.
	IdleRoom string `json:"idleRoom"`
	// Who may use the soundboard.
	Sounds string `json:"sounds" enum:"all,members,hosts,off"`
	// The room has no voice or video.
	TextOnly bool `json:"textOnly,omitempty"`
	// Only hosts and server moderators may post.
	Announcement bool `json:"announcement,omitempty"`
	// Slow mode: the seconds that a user must wait between messages, unless they are a host. Absent if disabled.
	SlowMode int `json:"slowMode,omitempty"`
}

// A persistent room's client-side settings. Sent on join and on every change.
const noticeSettings wire.Notice[roomSettingsEvent] = "room_settings"

func settingsOf(e *entry) roomSettingsEvent {
	if e == nil {
		return roomSettingsEvent{}
	}
	return roomSettingsEvent{
		Room:         e.Name,
		Idle:         e.IdleAfter,
		IdleRoom:     e.IdleRoom,
		Sounds:       e.Sounds,
		TextOnly:     e.TextOnly,
		Announcement: e.Announcement,
		SlowMode:     e.SlowMode,
	}
}

// sendSettings sends a persistent room's settings to a client that has joined.
func (r *Catalog) sendSettings(_ context.Context, c *online.Client, name string, _ bool) {
	if settings := settingsOf(r.current.Load().byName[name]); settings.Room != "" {
		c.Seat.Notify(noticeSettings.Frame(settings))
	}
}

// notifySettings sends changed settings to the room's participants on this node.
func (r *loader) notifySettings(name string, before *entry) {
	settings := settingsOf(r.current.Load().byName[name])
	if settings.Room == "" || settings == settingsOf(before) {
		return
	}
	for _, seat := range r.cfg.Seats(name) {
		seat.Notify(noticeSettings.Frame(settings))
	}
}
