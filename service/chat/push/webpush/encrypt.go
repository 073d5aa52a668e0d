package webpush

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
)

const (
	saltSize   = 16
	secretSize = 16 // of a subscription
	keySize    = 16 // AES-128
	nonceSize  = 12
	recordSize = 4096 // supported by all browsers; the last record may be shorter
	// lastRecord is the padding delimiter of the final record (RFC 8188, 2).
	lastRecord = 2
)

// ErrTooLong is returned for a payload larger than MaxPayload.
var ErrTooLong = errors.New("push payload too large")

// Keys are a subscription's encryption keys.
type Keys struct {
	Public []byte // p256dh
	Secret []byte // auth
}

// Check validates the keys.
func (k Keys) Check() error {
	if _, err := ecdh.P256().NewPublicKey(k.Public); err != nil {
		return fmt.Errorf("read p256dh: %w", err)
	}
	if len(k.Secret) != secretSize {
		return fmt.Errorf("auth has %d bytes instead of %d", len(k.Secret), secretSize)
	}
	return nil
}

// encrypt encrypts a payload (RFC 8291, 3.4). All payloads are padded to one length to hide their type.
func encrypt(to Keys, text []byte) ([]byte, error) {
	own, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate key: %w", err)
	}
	salt := make([]byte, saltSize)
	_, _ = rand.Read(salt) // never fails
	return encryptWith(own, salt, to, text)
}

func encryptWith(own *ecdh.PrivateKey, salt []byte, to Keys, text []byte) ([]byte, error) {
	if len(text) > MaxPayload {
		return nil, fmt.Errorf("%w: %d bytes", ErrTooLong, len(text))
	}
	padded := make([]byte, MaxPayload+1)
	padded[copy(padded, text)] = lastRecord
	return seal(own, salt, to, padded)
}

func seal(own *ecdh.PrivateKey, salt []byte, to Keys, padded []byte) ([]byte, error) {
	browser, err := ecdh.P256().NewPublicKey(to.Public)
	if err != nil {
		return nil, fmt.Errorf("parse subscription key: %w", err)
	}
	shared, err := own.ECDH(browser)
	if err != nil {
		return nil, fmt.Errorf("ECDH: %w", err)
	}
	aead, nonce, err := derive(shared, to, own.PublicKey().Bytes(), salt)
	if err != nil {
		return nil, err
	}
	// The header of the content coding aes128gcm (RFC 8188, 2.1), with one record.
	message := append([]byte{}, salt...)
	message = binary.BigEndian.AppendUint32(message, recordSize)
	message = append(message, byte(len(own.PublicKey().Bytes())))
	message = append(message, own.PublicKey().Bytes()...)
	return aead.Seal(message, nonce, padded, nil), nil
}

// derive returns the content cipher and nonce.
func derive(shared []byte, browser Keys, server, salt []byte) (aead cipher.AEAD, nonce []byte, err error) {
	info := "WebPush: info\x00" + string(browser.Public) + string(server)
	secret, err := hkdf.Key(sha256.New, shared, browser.Secret, info, sha256.Size)
	if err != nil {
		return nil, nil, fmt.Errorf("derive the secret: %w", err)
	}
	key, err := hkdf.Key(sha256.New, secret, salt, "Content-Encoding: aes128gcm\x00", keySize)
	if err != nil {
		return nil, nil, fmt.Errorf("derive the key: %w", err)
	}
	if nonce, err = hkdf.Key(sha256.New, secret, salt, "Content-Encoding: nonce\x00", nonceSize); err != nil {
		return nil, nil, fmt.Errorf("derive the nonce: %w", err)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, nil, fmt.Errorf("create cipher: %w", err)
	}
	aead, err = cipher.NewGCM(block)
	return aead, nonce, err
}
