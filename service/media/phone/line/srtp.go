package line

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/pion/srtp/v3"
)

const (
	// defaultSuite is the one that every implementation has.
	defaultSuite = "AES_CM_128_HMAC_SHA1_80"
	replayWindow = 64
	maxMKI       = 8 // bytes
)

// key is an SRTP master key as exchanged in SDP (SDES, RFC 4568).
type key struct {
	tag, suite string
	material   string // key, then salt
	mki        string // master key identifier; empty if packets have none
}

// suiteNamed returns the parameters of a crypto suite (RFC 4568, 6188 and 7714). keySize is 0 if it is not supported.
func suiteNamed(name string) (profile srtp.ProtectionProfile, keySize, saltSize int) {
	switch name {
	case defaultSuite:
		return srtp.ProtectionProfileAes128CmHmacSha1_80, 16, 14
	case "AES_CM_128_HMAC_SHA1_32":
		return srtp.ProtectionProfileAes128CmHmacSha1_32, 16, 14
	case "AES_256_CM_HMAC_SHA1_80":
		return srtp.ProtectionProfileAes256CmHmacSha1_80, 32, 14
	case "AEAD_AES_128_GCM":
		return srtp.ProtectionProfileAeadAes128Gcm, 16, 12
	case "AEAD_AES_256_GCM":
		return srtp.ProtectionProfileAeadAes256Gcm, 32, 12
	}
	return 0, 0, 0
}

// parseKey reads the fields after a crypto attribute's tag: SUITE inline:KEY[|LIFETIME][|MKI:SIZE] [PARAMETERS].
func parseKey(tag string, fields []string) (key, bool) {
	if _, err := strconv.ParseUint(tag, 10, 32); err != nil || len(fields) < 2 {
		return key{}, false
	}
	for _, parameter := range fields[2:] {
		// Others, such as UNENCRYPTED_SRTP, change the protection. SRTCP packets say whether they are
		// encrypted, and WSH is only a hint.
		if parameter != "UNENCRYPTED_SRTCP" && !strings.HasPrefix(parameter, "WSH=") {
			return key{}, false
		}
	}
	first, _, _ := strings.Cut(fields[1], ";")
	inline, isInline := strings.CutPrefix(first, "inline:")
	parts := strings.Split(inline, "|")
	material, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(parts[0], "="))
	_, keySize, saltSize := suiteNamed(fields[0])
	if !isInline || err != nil || keySize == 0 || len(material) != keySize+saltSize {
		return key{}, false
	}
	k := key{tag: tag, suite: fields[0], material: string(material)}
	if value, length, hasMKI := strings.Cut(parts[len(parts)-1], ":"); hasMKI {
		mki, err := strconv.ParseUint(value, 10, 64)
		size, _ := strconv.Atoi(length) // 0 is rejected below
		if err != nil || size < 1 || size > maxMKI {
			return key{}, false
		}
		k.mki = string(binary.BigEndian.AppendUint64(nil, mki)[maxMKI-size:])
	}
	return k, true
}

func newKey(tag, suite string) *key {
	_, keySize, saltSize := suiteNamed(suite)
	material := make([]byte, keySize+saltSize)
	_, _ = rand.Read(material) // never fails
	return &key{tag: tag, suite: suite, material: string(material)}
}

// String returns the value of the crypto attribute for a key of ours.
func (k *key) String() string {
	return k.tag + " " + k.suite + " inline:" + base64.StdEncoding.EncodeToString([]byte(k.material))
}

// cipher is one direction of an SRTP session. The zero value means plain RTP.
type cipher struct {
	key     key
	context *srtp.Context
	// rollovers is the rollover counter under the previous key, until a packet has been decrypted with this one.
	rollovers uint32
}

// inherit notes a stream's rollover counter under the previous key.
func (c *cipher) inherit(previous cipher, ssrc uint32) {
	if c.context == nil || previous.context == nil || c.context == previous.context {
		return
	}
	counter, _ := previous.context.ROC(ssrc) // 0 if it has had no packet
	c.rollovers = max(counter, previous.rollovers)
}

// decrypt decrypts a packet, usually in place. After a new key, a sender should keep its rollover counter (RFC 3711,
// section 3.3.1), which may just have advanced, but many reset it.
func (c *cipher) decrypt(packet []byte, ssrc uint32) (plain []byte, err error) {
	if c.rollovers == 0 {
		return c.context.DecryptRTP(packet, packet, nil) //nolint:wrapcheck // the packet is dropped
	}
	for _, counter := range [...]uint32{c.rollovers, 0, c.rollovers + 1} {
		c.context.SetROC(ssrc, counter)
		if plain, err = c.context.DecryptRTP(nil, packet, nil); err == nil {
			c.rollovers = 0
			return plain, nil
		}
	}
	return nil, fmt.Errorf("decrypt: %w", err)
}

// withKey returns the cipher for k, which may be nil. An unchanged key keeps its rollover counter and replay list.
func (c cipher) withKey(k *key) (cipher, error) {
	switch {
	case k == nil:
		return cipher{}, nil
	case c.key.suite == k.suite && c.key.material == k.material:
		return cipher{*k, c.context, c.rollovers}, nil
	}
	options := []srtp.ContextOption{srtp.SRTPReplayProtection(replayWindow), srtp.SRTCPReplayProtection(replayWindow)}
	if k.mki != "" {
		options = append(options, srtp.MasterKeyIndicator([]byte(k.mki)))
	}
	profile, keySize, _ := suiteNamed(k.suite)
	context, err := srtp.CreateContext([]byte(k.material[:keySize]), []byte(k.material[keySize:]), profile, options...)
	if err != nil {
		return cipher{}, fmt.Errorf("set up SRTP: %w", err)
	}
	return cipher{key: *k, context: context}, nil
}
