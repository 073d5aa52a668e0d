// Package certs provides the server's TLS certificate, from files ([Files]) or issued and renewed through ACME, RFC
// 8555 ([Manager]).
package certs

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"
)

const (
	// orderTimeout limits one attempt to order a certificate.
	orderTimeout = 3 * time.Minute
	// shortLived is Let's Encrypt's profile for IP addresses. Its certificates are valid for six days.
	shortLived = acme.ProfileName("shortlived")
	// accountFile holds the ACME account key.
	accountFile = "account.pem"
)

// Config holds the settings of a Manager.
type Config struct {
	// Name is a domain name or an IP address whose port 443 reaches this server.
	Name  string
	Store Store
	// Directory is the CA's directory URL. Empty means Let's Encrypt.
	Directory string
	// Binding is the external account binding (RFC 8555, section 7.3.4), if the CA requires one.
	Binding *acme.ExternalAccountBinding
	// Client sends the requests to the CA. Nil means the default client.
	Client *http.Client
	Logger *slog.Logger
}

// Manager obtains and renews a certificate through ACME. It uses the TLS-ALPN-01 challenge (RFC 8737), so only port 443
// has to be open.
type Manager struct {
	cfg          Config
	startedAt    time.Time
	current      atomic.Pointer[tls.Certificate]
	challenge    atomic.Pointer[tls.Certificate]
	failures     atomic.Uint64
	ready        chan struct{}
	isReady      atomic.Bool
	ordering     chan struct{}
	markOrdering func() // closes ordering
}

// NewManager creates a Manager, which has no certificate before Run.
func NewManager(cfg Config) *Manager {
	ordering := make(chan struct{})
	return &Manager{
		cfg:          cfg,
		startedAt:    time.Now(),
		ready:        make(chan struct{}),
		ordering:     ordering,
		markOrdering: sync.OnceFunc(func() { close(ordering) }),
	}
}

// Ordering is closed when the first order starts, because the store has no usable certificate.
func (o *Manager) Ordering() <-chan struct{} { return o.ordering }

// Ready is closed once there is a certificate.
func (o *Manager) Ready() <-chan struct{} { return o.ready }

// Failures counts this process's failed orders.
func (o *Manager) Failures() uint64 { return o.failures.Load() }

// Protocol must be in the server's tls.Config.NextProtos for the challenge to work.
const Protocol = acme.ALPNProto

// Get implements tls.Config.GetCertificate. It ignores SNI, which clients omit for an IP address.
func (o *Manager) Get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if slices.Contains(hello.SupportedProtos, Protocol) {
		return o.challengeCert(hello.Context())
	}
	if c := o.current.Load(); c != nil {
		return c, nil
	}
	return nil, fmt.Errorf("no certificate for %s yet", o.cfg.Name)
}

// challengeCert returns the TLS-ALPN-01 certificate. It is also in the store, since the CA may reach a node other than
// the one that ordered.
func (o *Manager) challengeCert(ctx context.Context) (*tls.Certificate, error) {
	if c := o.challenge.Load(); c != nil {
		return c, nil
	}
	stored, err := o.cfg.Store.Load(ctx, o.file("challenge", "pem"))
	if err != nil {
		return nil, fmt.Errorf("load ACME challenge certificate: %w", err)
	}
	if stored == nil {
		return nil, errors.New("no ACME challenge is pending")
	}
	return parse(stored)
}

func (o *Manager) file(kind, extension string) string {
	return kind + "-" + strings.ReplaceAll(o.cfg.Name, ":", "_") + "." + extension
}

// order obtains a certificate from the CA.
func (o *Manager) order(ctx context.Context) (*tls.Certificate, error) {
	account, err := o.account(ctx)
	if err != nil {
		return nil, err
	}
	request, id := &x509.CertificateRequest{DNSNames: []string{o.cfg.Name}}, acme.DomainIDs(o.cfg.Name)
	var options []acme.OrderOption
	if ip := net.ParseIP(o.cfg.Name); ip != nil {
		request, id = &x509.CertificateRequest{IPAddresses: []net.IP{ip}}, acme.IPIDs(o.cfg.Name)
		directory, err := account.Discover(ctx)
		if err != nil {
			return nil, fmt.Errorf("fetch ACME directory: %w", err)
		}
		if _, ok := directory.Profiles[shortLived]; ok {
			options = append(options, acme.WithOrderIssuanceProfile(shortLived))
		}
	}
	order, err := account.AuthorizeOrder(ctx, id, options...)
	if err != nil {
		return nil, fmt.Errorf("order a certificate: %w", err)
	}
	for _, url := range order.AuthzURLs {
		if err := o.authorize(ctx, account, url); err != nil {
			return nil, err
		}
	}
	if order, err = account.WaitOrder(ctx, order.URI); err != nil {
		return nil, fmt.Errorf("wait for the order: %w", err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	encoded, err := x509.CreateCertificateRequest(rand.Reader, request, key)
	if err != nil {
		return nil, fmt.Errorf("write the certificate request: %w", err)
	}
	chain, _, err := account.CreateCertFromOrder(ctx, order, encoded, true)
	if err != nil {
		return nil, fmt.Errorf("fetch the certificate: %w", err)
	}
	return withLeaf(chain, key)
}

// account registers an ACME account or reuses the stored one.
func (o *Manager) account(ctx context.Context) (*acme.Client, error) {
	var key crypto.Signer
	stored, err := o.cfg.Store.Load(ctx, accountFile)
	switch {
	case stored != nil:
		key, err = parseKey(stored)
	case err == nil:
		var made *ecdsa.PrivateKey
		if made, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return nil, err
		}
		key = made
		if stored, err = encodeKey(made); err == nil {
			err = o.cfg.Store.Save(ctx, accountFile, stored)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("ACME account key: %w", err)
	}
	client := &acme.Client{Key: key, DirectoryURL: o.cfg.Directory, HTTPClient: o.cfg.Client, UserAgent: "hubbub"}
	if _, err := client.Register(
		ctx, &acme.Account{ExternalAccountBinding: o.cfg.Binding}, acme.AcceptTOS,
	); err != nil && !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return nil, fmt.Errorf("register ACME account: %w", err)
	}
	return client, nil
}

// authorize completes the challenge of an authorization.
func (o *Manager) authorize(ctx context.Context, account *acme.Client, url string) error {
	authorization, err := account.GetAuthorization(ctx, url)
	if err != nil {
		return fmt.Errorf("fetch ACME authorization: %w", err)
	}
	if authorization.Status == acme.StatusValid {
		return nil
	}
	i := slices.IndexFunc(authorization.Challenges, func(c *acme.Challenge) bool { return c.Type == "tls-alpn-01" })
	if i < 0 {
		return errors.New("CA offers no tls-alpn-01 challenge")
	}
	challenge := authorization.Challenges[i]
	proof, err := account.TLSALPN01ChallengeCert(challenge.Token, o.cfg.Name)
	if err != nil {
		return fmt.Errorf("create challenge certificate: %w", err)
	}
	encoded, err := encode(&proof)
	if err == nil {
		err = o.cfg.Store.Save(ctx, o.file("challenge", "pem"), encoded)
	}
	if err != nil {
		return fmt.Errorf("store challenge certificate: %w", err)
	}
	o.challenge.Store(&proof)
	defer o.challenge.Store(nil)
	if _, err := account.Accept(ctx, challenge); err != nil {
		return fmt.Errorf("accept the challenge: %w", err)
	}
	if _, err := account.WaitAuthorization(ctx, url); err != nil {
		return fmt.Errorf("validate control of %s: %w", o.cfg.Name, err)
	}
	return nil
}
