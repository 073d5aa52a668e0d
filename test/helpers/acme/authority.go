// Package acme runs Pebble, the test ACME certificate authority (CA) from Let's Encrypt.
package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"time"

	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
	"github.com/miekg/dns"
)

// Authority is a running test CA.
type Authority struct {
	// Directory is its URL.
	Directory string
	// Client trusts the CA's ACME endpoint, whose certificate is Server.
	Client *http.Client
	Server *x509.Certificate
	// Root is the root certificate of the issued chains.
	Root *x509.Certificate

	server *httptest.Server
	dns    *dns.Server
}

// IPCertLifetime is the lifetime of IP address certificates, as at Let's Encrypt.
const IPCertLifetime = 6 * 24 * time.Hour

// Start runs a CA that resolves every name to the given address and validates challenges on port. Some of Pebble's
// goroutines never exit.
func Start(names net.IP, port int) (*Authority, error) { return StartWith(names, port, IPCertLifetime) }

// StartWith is like Start with a custom lifetime for IP certificates, in whole seconds.
func StartWith(names net.IP, port int, forAddresses time.Duration) (*Authority, error) {
	resolver, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	a := &Authority{
		dns: &dns.Server{Listener: resolver, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, question *dns.Msg) {
			answer := new(dns.Msg).SetReply(question)
			if question.Question[0].Qtype == dns.TypeA {
				answer.Answer = []dns.RR{&dns.A{
					Hdr: dns.RR_Header{
						Name:   question.Question[0].Name,
						Rrtype: dns.TypeA,
						Class:  dns.ClassINET,
					},
					A: names,
				}}
			}
			_ = w.WriteMsg(answer)
		})},
	}
	go func() { _ = a.dns.ActivateAndServe() }()

	// By default, Pebble sleeps up to 5 s before validating a challenge.
	if err := os.Setenv("PEBBLE_VA_NOSLEEP", "1"); err != nil {
		return nil, err
	}
	silent, store := log.New(io.Discard, "", 0), db.NewMemoryStore()
	authority := ca.New(silent, store, "", "ecdsa", 0, 1, map[string]ca.Profile{
		"default": {}, "shortlived": {Description: "for addresses", ValidityPeriod: uint64(forAddresses / time.Second)},
	})
	validation := va.New(silent, port, port, false, resolver.Addr().String(), store)
	front := wfe.New(silent, store, validation, authority, []string{"pebble.letsencrypt.org"}, false, false, 1, 1)
	a.server = httptest.NewTLSServer(front.Handler())
	a.Directory, a.Client, a.Server = a.server.URL+wfe.DirectoryPath, a.server.Client(), a.server.Certificate()
	if a.Root, err = x509.ParseCertificate(authority.GetRootCert(0).DER); err != nil {
		return nil, fmt.Errorf("parse Pebble's root: %w", err)
	}
	return a, nil
}

// Trusting returns a TLS client configuration that trusts the CA.
func (a *Authority) Trusting(name string) *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(a.Root)
	return &tls.Config{RootCAs: roots, ServerName: name, MinVersion: tls.VersionTLS12}
}

// Close stops the CA.
func (a *Authority) Close() error {
	a.server.Close()
	return a.dns.Shutdown()
}
