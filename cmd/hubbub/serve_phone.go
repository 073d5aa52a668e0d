package main

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net/netip"
	"slices"

	"hubbub/cmd/internal/settings"
	"hubbub/service/media/phone"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/trunk"
	"hubbub/sfu"
)

// openPhone binds the SIP ports, if phone calls are configured. The signaling server closes them.
func openPhone(
	ctx context.Context, cfg *settings.Server, media *sfu.SFU, public *publicListener, log *slog.Logger,
) (phone.Settings, error) {
	if !cfg.SIP.Enabled() {
		return phone.Settings{}, nil
	}
	calls, agent := cfg.SIP.Phone(), cfg.SIP.Agent()
	var err error
	if calls.Prompts, err = loadPrompts(cfg); err != nil {
		return calls, err
	}
	if languages := cfg.SIP.Languages(); len(languages) > 1 {
		if calls.OtherPrompts, err = prompt.LoadLanguage(languages[1], ""); err != nil {
			return calls, err
		}
	}
	agent.Log = log
	agent.TLS = &tls.Config{
		MinVersion: tls.VersionTLS12,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			hello.ServerName = cfg.Domain // many trunks connect by address, without SNI
			return public.getCertificate(hello)
		},
	}
	agent.Addresses = func() (addresses []netip.Addr) {
		for _, a := range media.Addresses() {
			addresses = append(addresses, a.Addr())
		}
		return addresses
	}
	opened, err := trunk.Open(ctx, agent)
	if err != nil {
		return calls, err
	}
	calls.Agent = opened
	log.Info("serving phone calls", "sip", opened.Address().String(), "tls", opened.TLSAddress())
	return calls, nil
}

// warnAboutPhone logs SIP settings that are valid but probably not intended.
func warnAboutPhone(cfg settings.SIP, log *slog.Logger) {
	agent := cfg.Agent()
	switch calls := int(agent.Ports.Last)/2 - (int(agent.Ports.First)+1)/2 + 1; {
	case !cfg.Enabled() && len(cfg.Number)+len(cfg.Allow) > 0:
		log.Warn("phone calls are off: set --sip-trunk or --sip-listen")
	case cfg.Enabled() && calls < cfg.MaxCalls:
		log.Warn("--sip-media-ports has fewer even ports than --sip-max-calls", "calls", calls)
	}
	if cfg.NoRegister && cfg.Trunk != "" && cfg.Listen == "" && cfg.TLSListen == "" {
		log.Warn("with --sip-no-register, no call can arrive without --sip-listen: hosts can only call out")
	}
	if slices.ContainsFunc(agent.Allow, func(p netip.Prefix) bool { return p.Bits() == 0 }) {
		log.Warn(
			"--sip-allow permits every address: anyone can guess PINs, forge caller IDs and take over a call's audio",
		)
	}
}

// loadPrompts returns the prompts that callers hear first.
func loadPrompts(cfg *settings.Server) (prompt.Set, error) {
	prompts, err := prompt.LoadLanguage(cfg.SIP.Languages()[0], cfg.SIP.Prompts)
	if err != nil {
		return nil, &settings.Error{Setting: "sip-prompts", Problem: err.Error()}
	}
	return prompts, nil
}
