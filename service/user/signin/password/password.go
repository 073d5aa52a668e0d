// Package password hashes passwords with Argon2id and throttles guessing, without letting one client slow down others.
package password

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"runtime"
	"strings"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"hubbub/api/wire"
	"hubbub/internal/quota"
)

const (
	saltLength = 16 // bytes
	hashLength = 32
)

// Cost holds the Argon2id parameters. The zero value is [OWASP's] recommendation, about 20 ms of CPU time.
//
// [OWASP's]: https://cheatsheetseries.owasp.org/cheatsheets/Password_Storage_Cheat_Sheet.html
type Cost struct {
	Memory     uint32 // KiB
	Iterations uint32
}

const (
	// maxPending limits running and queued hashes to a few seconds of work.
	maxPending = 256
	// Per-address rate limit. The burst lets a whole classroom sign in; the sustained rate costs a tenth of a CPU.
	hashBurst       = 40
	hashesPerSecond = 4
)

// Hasher runs hashes on all CPUs but one, which is left for audio. Further hashes queue, with a quota per address. It
// is safe for concurrent use.
type Hasher struct {
	cost      Cost
	prefix    string // PHC prefix for this cost
	rate      *quota.NetworkLimiter
	permits   *quota.Pool
	running   chan struct{}
	dummyHash string // matches no password
}

// NewHasher returns a Hasher. It verifies only hashes of the given cost.
func NewHasher(cost Cost) *Hasher {
	if cost == (Cost{}) {
		cost = Cost{Memory: 19456, Iterations: 2}
	}
	h := &Hasher{
		cost: cost, prefix: fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=1$", argon2.Version, cost.Memory, cost.Iterations),
		rate: quota.NewNetworkLimiter(time.Second/hashesPerSecond, hashBurst), permits: quota.NewPool(maxPending),
		running: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1)),
	}
	h.dummyHash = h.format(make([]byte, saltLength), make([]byte, hashLength))
	return h
}

// Hash returns a password's hash in PHC string format. It returns protocol errors or ctx's error.
func (h *Hasher) Hash(ctx context.Context, quotaKey quota.Key, password string) (string, error) {
	salt := make([]byte, saltLength)
	_, _ = rand.Read(salt) // never fails
	hash, err := h.derive(ctx, quotaKey, password, salt)
	if err != nil {
		return "", err
	}
	return h.format(salt, hash), nil
}

// Matches reports whether password matches hash. An empty hash, as for an unknown account, takes equally long and
// returns false.
func (h *Hasher) Matches(ctx context.Context, quotaKey quota.Key, password, hash string) (bool, error) {
	if hash == "" {
		hash = h.dummyHash
	}
	salt, want, err := h.parse(hash)
	if err != nil {
		return false, err
	}
	got, err := h.derive(ctx, quotaKey, password, salt)
	return err == nil && subtle.ConstantTimeCompare(got, want) == 1, err
}

func (h *Hasher) derive(ctx context.Context, quotaKey quota.Key, password string, salt []byte) ([]byte, error) {
	if wait := h.rate.Admit(time.Now(), quotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	if !h.permits.Acquire(quotaKey, 1) {
		return nil, wire.Unavailable("too many concurrent sign-ins")
	}
	defer h.permits.Release(quotaKey, 1)
	if err := h.acquire(ctx); err != nil {
		return nil, fmt.Errorf("wait for password hasher: %w", err)
	}
	defer func() { <-h.running }()
	// Keyboards encode the same character in different ways.
	return argon2.IDKey([]byte(norm.NFKC.String(password)), salt, h.cost.Iterations, h.cost.Memory, 1, hashLength), nil
}

// acquire waits for a CPU until ctx is done.
func (h *Hasher) acquire(ctx context.Context) error {
	if ctx.Err() != nil {
		return ctx.Err() // select would pick at random
	}
	select {
	case h.running <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (h *Hasher) format(salt, hash []byte) string {
	return h.prefix + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(hash)
}

func (h *Hasher) parse(s string) (salt, hash []byte, err error) {
	rest, known := strings.CutPrefix(s, h.prefix)
	first, second, both := strings.Cut(rest, "$")
	if !known || !both {
		return nil, nil, fmt.Errorf("password hash does not start with %s", h.prefix)
	}
	if salt, err = base64.RawStdEncoding.DecodeString(first); err == nil {
		hash, err = base64.RawStdEncoding.DecodeString(second)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("decode password hash: %w", err)
	}
	return salt, hash, nil
}
