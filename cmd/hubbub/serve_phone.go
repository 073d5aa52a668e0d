package main

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net/netip"

	"hubbub/cmd/internal/settings"
	"hubbub/service/phone"
	"hubbub/service/phone/prompt"
	"hubbub/service/phone/trunk"
	"hubbub/sfu"
)

// openPhone binds the SIP ports, if phone calls are configured. The signaling server closes them.
func openPhone(ctx context.Context, cfg *settings.Server, media *sfu.SFU, public *publicListener, log *slog.Logger) (phone.Settings, error) {
	if !cfg.SIP.Enabled() {
		return phone.Settings{}, nil
	}
	calls, agent := cfg.SIP.Phone(), cfg.SIP.Agent()
	var err error
	if calls.Prompts, err = loadPrompts(cfg); err != nil {
		return calls, err
	}
	agent.Log = log
	agent.TLS = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		hello.ServerName = cfg.Domain // many trunks connect by address, without SNI
		return public.getCertificate(hello)
	}}
	agent.Addresses = func() (addresses []netip.Addr) {
		for _, a := range media.Addresses() {
			addresses = append(addresses, a.Addr())
		}
		return addresses
	}
	if calls.Agent, err = trunk.Open(ctx, agent); err != nil {
		return calls, err
	}
	log.Info("serving phone calls", "sip", calls.Agent.Address().String(), "tls", calls.Agent.TLSAddress())
	return calls, nil
}

func loadPrompts(cfg *settings.Server) (prompt.Set, error) {
	prompts, err := prompt.Load(cfg.SIP.Prompts)
	if err != nil {
		return nil, &settings.Error{Setting: "sip-prompts", Problem: err.Error()}
	}
	return prompts, nil
}
