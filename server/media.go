package server

import (
	"net/netip"

	"hubbub/api/identity"
	"hubbub/service/media/broadcast"
	"hubbub/service/media/caption"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/phone"
	"hubbub/service/media/recording"
	"hubbub/service/media/transcript"
	"hubbub/service/voice/moves"
	"hubbub/signaling"
)

// speechArea turns speech into text. Rooms depend on it.
type speechArea struct {
	engine   *stt.Engine // nil without a speech-to-text service
	captions *caption.Service
}

func newSpeech(b *base) speechArea {
	engine := stt.New(b.cfg.Transcription, b.metrics, b.log)
	cfg := caption.Config{Metrics: b.metrics, Tasks: b.tasks}
	if engine != nil {
		cfg.Transcribe = engine.Transcribe
	}
	captions := caption.New(b.ctx, cfg)
	b.add(captions.Module())
	return speechArea{engine: engine, captions: captions}
}

// mediaArea has what later areas need of the features that tap or decode audio.
type mediaArea struct {
	recordings *recording.Recordings
	broadcasts *broadcast.Service
	takesCalls bool
	gateways   func(room string) []moves.Gateway // the phone callers in a room
}

func newMedia(
	b *base, users userArea, speech speechArea, rooms roomArea, endpoint *signaling.Server, chat chatArea,
) mediaArea {
	area := mediaArea{recordings: newRecordings(b, speech, rooms, chat), broadcasts: newBroadcasts(b, rooms, endpoint)}
	phones := newPhone(b, users, rooms, endpoint)
	area.takesCalls, area.gateways = phones.Enabled(), phones.In
	return area
}

func newRecordings(b *base, speech speechArea, rooms roomArea, chat chatArea) *recording.Recordings {
	cfg := recording.Config{
		DB:    b.cfg.Storage,
		Files: chat.files,
		Live:  rooms.live,
		Rooms: rooms.catalog,
		Posts: chat.conversations,
		Lost:  b.metrics.unrecorded,
		Tasks: b.tasks,
		Log:   b.log,
	}
	if speech.engine != nil && chat.files != nil {
		cfg.Transcripts = transcript.New(b.ctx, transcript.Config{
			DB:     b.cfg.Storage,
			Files:  chat.files,
			Posts:  chat.conversations,
			Engine: speech.engine,
			Tasks:  b.tasks,
			Log:    b.log,
		})
	}
	recordings := recording.New(b.ctx, cfg)
	b.back.recorder.set(recordings)
	b.add(recordings.Module())
	return recordings
}

func newBroadcasts(b *base, rooms roomArea, endpoint *signaling.Server) *broadcast.Service {
	auth := endpoint.Auth()
	broadcasts := broadcast.New(b.ctx, broadcast.Config{
		Nodes:        b.cfg.Nodes,
		NewAudience:  b.cfg.SFU.NewAudience,
		Rooms:        rooms.live,
		State:        rooms.live,
		Catalog:      rooms.catalog,
		DB:           b.cfg.Storage,
		Authenticate: auth.AuthenticateEndpoint,
		CheckBan:     auth.CheckBan,
		JoinRequest:  endpoint.Sessions().JoinRequest,
		Client:       b.cfg.Proxies.ClientOf,
		Network:      auth.QuotaNetwork,
		ICEServers:   endpoint.ICEServers,
		Tasks:        b.tasks,
		Log:          b.log,
	})
	b.back.hasListenLink.set(broadcasts.HasListenLink)
	b.metrics.count("broadcast_streams", "Streams that arrive by WHIP.", func() int { return broadcasts.Usage().Streams })
	b.metrics.count("broadcast_listeners", "Players of a room's mix, by WHEP or a listen link.", func() int {
		return broadcasts.Usage().Listeners
	})
	b.metrics.count("broadcast_mixes", "Rooms that are being mixed for players.", func() int {
		return broadcasts.Usage().Mixes
	})
	b.add(broadcasts.Module())
	return broadcasts
}

// newPhone creates the service for phone calls. Its metrics exist even without a SIP trunk.
func newPhone(b *base, users userArea, rooms roomArea, endpoint *signaling.Server) *phone.Service {
	phones := phone.New(b.ctx, phone.Config{
		Settings:    b.cfg.Phone,
		Nodes:       b.cfg.Nodes,
		Hub:         b.hub,
		Rooms:       rooms.live,
		Join:        rooms.live.Join,
		Catalog:     rooms.catalog,
		Records:     users.records,
		JoinRequest: endpoint.Sessions().JoinRequest,
		Secret:      endpoint.Auth().InvitationKey,
		CheckBan:    endpoint.Auth().CheckBan,
		IsOpen: func(name string) bool {
			stranger := identity.Identity{Guest: true, Grants: identity.Grants{Room: "*"}}
			return b.tokens.HaveGuests() && rooms.catalog.Admit(name, stranger, netip.Prefix{}) == nil
		},
		Calls: b.metrics.counters("phone_calls_total",
			"Finished phone calls, by direction (in, out) and result (joined, not_joined, rejected, failed).",
			"direction", "result"),
		Tasks: b.tasks,
		Log:   b.log,
	})
	b.metrics.count("phone_calls", "Phone calls in progress.", phones.Calls)
	b.metrics.count("phone_registered", "1 while this node is registered at the SIP trunk. In a cluster, one node is.",
		func() int {
			if phones.Registered() {
				return 1
			}
			return 0
		})
	b.add(phones.Module())
	return phones
}
