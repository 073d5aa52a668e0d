package redisconn

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	// unlock deletes a lock that is still the caller's.
	unlock = redis.NewScript(
		`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`,
	)
	// compareAndSwap replaces a value unless it has changed.
	compareAndSwap = redis.NewScript(
		`if redis.call("GET", KEYS[1]) == ARGV[1] then redis.call("SET", KEYS[1], ARGV[2]) end return 0`,
	)
)

// Values is a small persistent key-value store shared by all nodes, used for example for their TLS certificate. Values
// are encrypted, since some are private keys.
type Values struct {
	redis   *Redis
	ciphers []cipher.AEAD // the first encrypts, all decrypt
}

// NewValues stores values in r, encrypted with the first of the cluster keys. A value encrypted with another of them is
// re-encrypted when loaded.
func NewValues(r *Redis, keys ...[]byte) (*Values, error) {
	v := &Values{redis: r}
	for _, key := range keys {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte("hubbub values"))
		block, err := aes.NewCipher(mac.Sum(nil))
		if err != nil {
			return nil, fmt.Errorf("encrypt shared values: %w", err)
		}
		sealed, err := cipher.NewGCMWithRandomNonce(block)
		if err != nil {
			return nil, fmt.Errorf("encrypt shared values: %w", err)
		}
		v.ciphers = append(v.ciphers, sealed)
	}
	return v, nil
}

func keyOf(name string) string { return "hubbub:{value}:" + name }

// Load returns a value, or nil if it does not exist. An undecryptable value counts as missing, so a cluster that lost
// its key recreates it.
func (v *Values) Load(ctx context.Context, name string) ([]byte, error) {
	sealed, err := v.redis.client.Get(ctx, keyOf(name)).Bytes()
	if errors.Is(err, redis.Nil) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", name, err)
	}
	for i, c := range v.ciphers {
		value, err := c.Open(nil, nil, sealed, []byte(name))
		if err != nil {
			continue
		}
		if i > 0 {
			_ = compareAndSwap.Run(ctx, v.redis.client, []string{keyOf(name)}, sealed, v.seal(name, value)).
				Err()
			// or at the next Load
		}
		return value, nil
	}
	v.redis.log.Warn("cannot decrypt shared value: encrypted with a different cluster key", "name", name)
	return nil, nil
}

func (v *Values) seal(name string, value []byte) []byte {
	return v.ciphers[0].Seal(nil, nil, value, []byte(name)) // the cipher draws the nonce
}

// Save replaces a value.
func (v *Values) Save(ctx context.Context, name string, value []byte) error {
	if err := v.redis.client.Set(ctx, keyOf(name), v.seal(name, value), 0).Err(); err != nil {
		return fmt.Errorf("save %s: %w", name, err)
	}
	return nil
}

// Lock acquires a cluster-wide lock until release is called or lifetime passes. It returns false if another node holds
// it.
func (v *Values) Lock(ctx context.Context, name string, lifetime time.Duration) (release func(), ok bool, err error) {
	holder := rand.Text()
	err = v.redis.client.SetArgs(ctx, keyOf(name), holder, redis.SetArgs{Mode: "NX", TTL: lifetime}).Err()
	if errors.Is(err, redis.Nil) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("lock %s: %w", name, err)
	}
	return func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), v.redis.timeout)
		defer cancel()
		// If this fails, the lock expires.
		_ = unlock.Run(ctx, v.redis.client, []string{keyOf(name)}, holder).Err()
	}, true, nil
}
