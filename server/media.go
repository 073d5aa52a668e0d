package server

import (
	"net/netip"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/room/live"
	"hubbub/service/media/agent"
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
	levels := b.sources.levels
	levels[policy.GuestTranscriptionSetting] = func(string) policy.Level {
		return min(levels[policy.TranscriptionSetting](""), policy.MembersOnly)
	}
	engine := stt.New(b.cfg.Transcription, b.metrics, b.log)
	cfg := caption.Config{
		SeatOf:  func(s caller.Seat) caption.Seat { return signaling.LiveSeat(s) },
		Metrics: b.metrics,
		Tasks:   b.tasks,
	}
	if engine != nil {
		cfg.Transcribe = engine.Transcribe
	}
	captions := caption.New(b.ctx, cfg)
	b.add(captions.Module())
	return speechArea{engine: engine, captions: captions}
}

// mediaArea has what later areas need of the features that tap or decode audio.
type mediaArea struct {
	broadcasts *broadcast.Service
	takesCalls bool
	gateways   func(room string) []moves.Gateway // the phone callers in a room; nil unless takesCalls
}

func newMedia(
	b *base, users userArea, speech speechArea, rooms roomArea, endpoint *signaling.Server, chat chatArea,
) mediaArea {
	addRecordings(b, users, speech, rooms, chat)
	agents := agent.New(b.hub.Of, func(s caller.Seat) agent.Seat { return signaling.LiveSeat(s) }, b.tasks)
	b.metrics.count("voice_agents", "Connections of bots that exchange audio as PCM.", agents.Count)
	b.add(agents.Module())
	return mediaArea{
		broadcasts: newBroadcasts(b, users, speech, rooms, endpoint),
		takesCalls: b.cfg.Phone.Agent != nil,
		gateways:   addPhone(b, users, rooms, endpoint),
	}
}

func addRecordings(b *base, users userArea, speech speechArea, rooms roomArea, chat chatArea) {
	// Transcripts that are already queued are written even if recording has been switched off since.
	var wakeTranscriber func()
	var checkTranscript func(user string) error
	if speech.engine != nil && chat.files != nil {
		transcripts := transcript.New(b.ctx, transcript.Config{
			DB:         b.cfg.Storage,
			Files:      chat.files,
			Transcribe: speech.engine.TranscribeInBackground,
			CheckQuota: speech.engine.CheckQuota,
			Finish:     chat.conversations.RoomChat.FinishTranscript,
			Tasks:      b.tasks,
			Log:        b.log,
		})
		wakeTranscriber, checkTranscript = transcripts.Wake, transcripts.Check
	}
	control := &recording.Control{
		SeatOf:  func(s caller.Seat) recording.Seat { return signaling.LiveSeat(s) },
		DB:      b.cfg.Storage,
		Rooms:   rooms.live,
		Catalog: rooms.decisions,
		Log:     b.log,
	}
	var recorder live.Recorder
	if chat.maxRecordingDuration() > 0 { // switching this on or off needs a restart
		control.Recordings = recording.New(b.ctx, recording.Config{
			DB:              b.cfg.Storage,
			Files:           chat.files,
			Blobs:           chat.files.Blobs,
			Rooms:           rooms.live,
			Catalog:         rooms.decisions,
			RestrictionsOf:  users.access.RestrictionsOf,
			LanguageOf:      rooms.live.LanguageOf,
			Post:            chat.conversations.RoomChat.PostRecording,
			Lost:            b.metrics.unrecorded,
			Surplus:         b.metrics.surplus,
			WakeTranscriber: wakeTranscriber,
			CheckTranscript: checkTranscript,
			Nodes:           b.cfg.Nodes,
			Tasks:           b.tasks,
			Log:             b.log,
		})
		recorder = control.Recordings
	}
	b.back.recorder.set(recorder)
	b.add(control.Module())
}

func newBroadcasts(
	b *base, users userArea, speech speechArea, rooms roomArea, endpoint *signaling.Server,
) *broadcast.Service {
	auth := endpoint.Auth()
	broadcasts := broadcast.New(b.ctx, broadcast.Config{
		SeatOf:         func(s caller.Seat) broadcast.Seat { return signaling.LiveSeat(s) },
		Nodes:          b.cfg.Nodes,
		NewAudience:    b.cfg.SFU.NewAudience,
		Rooms:          rooms.live,
		State:          rooms.live,
		Catalog:        rooms.decisions,
		Access:         users.access,
		Grants:         users.grants,
		DB:             b.cfg.Storage,
		Page:           b.cfg.ListenPage,
		Transcribes:    speech.engine != nil,
		ConvertCaption: caption.ForListeners,
		Authenticate:   auth.AuthenticateEndpoint,
		CheckBan:       auth.CheckBan,
		JoinRequest:    endpoint.Sessions().JoinRequest,
		Client:         b.cfg.Proxies.ClientOf,
		Network:        auth.QuotaNetwork,
		ICEServers:     endpoint.ICEServers,
		Tasks:          b.tasks,
		Log:            b.log,
	})
	users.directory.Include(broadcasts.Describe)
	users.grants.Include(broadcasts, grants.StreamKey, grants.ListenLink)
	b.back.userErased.subscribe(broadcasts.Dismiss)
	b.back.waiting.set(broadcasts.Waiting)
	b.back.listenLink.set(broadcasts.ListenLink)
	b.metrics.count("broadcast_streams", "Streams that arrive by WHIP.",
		func() int { return broadcasts.Usage().Streams })
	b.metrics.count("broadcast_listeners", "Players of a room's mix, by WHEP or a listen link.", func() int {
		return broadcasts.Usage().Listeners
	})
	b.metrics.count("broadcast_mixes", "Rooms that are being mixed for players.", func() int {
		return broadcasts.Usage().Mixes
	})
	if b.cfg.Nodes.IsStandalone() { // in a cluster, every node has them
		b.addWriteBuffer("revoked stream keys and listen links", broadcasts.Unsaved)
	}
	b.add(broadcasts.Module())
	return broadcasts
}

// addPhone adds the module for phone calls. Its metrics exist even if they are off, and gateways is then nil.
func addPhone(
	b *base, users userArea, rooms roomArea, endpoint *signaling.Server,
) (gateways func(room string) []moves.Gateway) {
	cfg := phone.Config{
		Settings:    b.cfg.Phone,
		Nodes:       b.cfg.Nodes,
		Hub:         b.hub,
		Rooms:       rooms.live,
		Join:        rooms.live.Join,
		Catalog:     rooms.decisions,
		Access:      users.access,
		Grants:      users.grants,
		Records:     users.records,
		JoinRequest: endpoint.Sessions().JoinRequest,
		Secret:      endpoint.Auth().InvitationKey,
		CheckBan:    endpoint.Auth().CheckBan,
		IsOpen: func(name string) bool {
			stranger := identity.Identity{Guest: true, Grants: identity.Grants{Room: "*"}}
			return b.tokens.HaveGuests() && rooms.catalog.Admit(name, stranger, netip.Prefix{}) == nil
		},
		Metrics: phoneMetrics(b.metrics),
		Tasks:   b.tasks,
		Log:     b.log,
	}
	calls, registered := func() int { return 0 }, func() bool { return false }
	if cfg.Agent == nil {
		b.add(phone.Disabled(cfg))
	} else {
		phones := phone.New(b.ctx, cfg)
		calls, registered, gateways = phones.Calls, phones.Registered, phones.In
		users.directory.Include(phones.Describe)
		users.grants.Include(phones, grants.PIN)
		b.add(phones.Module())
		b.reloaded.subscribe(func(to Changes) { cfg.Agent.SetTrace(to.SIPTrace) })
	}
	b.metrics.count("phone_calls", "Phone calls in progress.", calls)
	b.metrics.flag("phone_registered", "1 while this node is registered at the SIP trunk. In a cluster, one node is.",
		registered)
	b.metrics.flag("phone_registration_configured", "1 if --sip-trunk needs a registration, otherwise 0.",
		func() bool { return cfg.Agent != nil && cfg.Agent.Trunk().Registers() })
	return gateways
}

func phoneMetrics(m *metrics) phone.Metrics {
	const flows = "by flow (up: from the phone; down: to it, if the trunk sends RTCP)."
	all := phone.Metrics{
		Calls: m.counters("phone_calls_total",
			"Finished phone calls, by direction (in, out) and result (joined, not_joined, rejected, failed).",
			"direction", "result"),
		Packets: m.counters("phone_packets_total", "RTP packets of finished phone calls, lost or not, "+flows, "flow"),
		Lost:    m.counters("phone_lost_packets_total", "Lost RTP packets of finished phone calls, "+flows, "flow"),
		Jitter: promauto.With(m).NewHistogramVec(prometheus.HistogramOpts{
			Namespace: namespace, Name: "phone_jitter_seconds", Help: "Mean jitter of finished phone calls, " + flows,
			Buckets: []float64{0.002, 0.005, 0.01, 0.02, 0.05, 0.1},
		}, []string{"flow"}),
	}
	// So that a rate includes the first call.
	for _, direction := range []string{"in", "out"} {
		for _, result := range []string{"joined", "not_joined", "rejected", "failed"} {
			all.Calls.WithLabelValues(direction, result)
		}
	}
	for _, flow := range []string{"up", "down"} {
		all.Packets.WithLabelValues(flow)
		all.Lost.WithLabelValues(flow)
		all.Jitter.WithLabelValues(flow)
	}
	return all
}
