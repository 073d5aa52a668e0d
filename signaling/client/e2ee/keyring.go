package e2ee

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"
)

// Sizes in bytes.
const (
	keySize       = 16
	nonceSize     = 12
	tagSize       = 16
	publicKeySize = 65
	idSize        = 16
	wrappedSize   = keySize + tagSize
)

// maxMembers is what the index byte of a key ID can hold.
const maxMembers = 256

// ErrInvalidKey means that a text is not a room key.
var ErrInvalidKey = errors.New("a room key has 22 base64url characters: in a link, those after #k=")

// GenerateKey returns a new room key.
func GenerateKey() string { return encode(random(keySize)) }

type memberID [idSize]byte

// member is a client that has proved that it knows the room key.
type member struct {
	id     memberID
	shared []byte // the ECDH secret

	// Set for the members of a Group.
	Participant

	known *known
	check NameCheck
}

// epoch is a decrypted commit.
type epoch struct {
	number  int
	secret  []byte
	members []memberID
	index   int // ours
}

// keyring is the key schedule of one client in one room.
type keyring struct {
	id      memberID
	keyID   string
	private *ecdh.PrivateKey
	auth    []byte
	names   []byte
	chat    cipher.AEAD
}

func newKeyring(key, room string, private *ecdh.PrivateKey) (*keyring, error) {
	secret := decode(key)
	if len(secret) != keySize {
		return nil, ErrInvalidKey
	}
	salt := []byte(room)
	return &keyring{
		id: idOf(private.PublicKey().Bytes()), keyID: encode(kdf(secret, salt, "key id", 16)), private: private,
		auth: kdf(secret, salt, "auth", 32), names: kdf(secret, salt, "names", 32),
		chat: newAEAD(kdf(secret, salt, "chat", keySize)),
	}, nil
}

func (k *keyring) keyPackage(user string) []byte {
	public := k.private.PublicKey().Bytes()
	return append(public, k.mac(public, user)...)
}

func (k *keyring) mac(public []byte, user string) []byte {
	h := hmac.New(sha256.New, k.auth)
	h.Write(slices.Concat(public, []byte(user)))
	return h.Sum(nil)
}

// verify returns false unless the key package was made for this user with the room key.
func (k *keyring) verify(user string, keyPackage []byte) (member, bool) {
	if len(keyPackage) < publicKeySize ||
		!hmac.Equal(keyPackage[publicKeySize:], k.mac(keyPackage[:publicKeySize], user)) {
		return member{}, false
	}
	public, err := ecdh.P256().NewPublicKey(keyPackage[:publicKeySize])
	if err != nil {
		return member{}, false
	}
	shared, err := k.private.ECDH(public)
	return member{id: idOf(public.Bytes()), shared: shared}, err == nil
}

// pairKey returns the key for one purpose and direction between us and the other member.
func (k *keyring) pairKey(purpose string, other member, from, to memberID) cipher.AEAD {
	return newAEAD(kdf(other.shared, k.auth, purpose+string(from[:])+string(to[:]), keySize))
}

// commit encrypts a new secret for each of the members, who include us.
func (k *keyring) commit(purpose string, number int, members []member) string {
	own := slices.IndexFunc(members, func(m member) bool { return m.id == k.id })
	members = slices.Concat(members[own:own+1], members[:own], members[own+1:])
	nonce, secret := random(nonceSize), random(keySize)
	commit := slices.Clone(nonce)
	for _, m := range members {
		commit = append(commit, m.id[:]...)
	}
	data := commitData(number, commit)
	for _, m := range members {
		commit = k.pairKey(purpose, m, k.id, m.id).Seal(commit, nonce, secret, data)
	}
	return encode(commit)
}

// openCommit returns false unless the commit is authentic, includes us, and was made by one of the members.
func (k *keyring) openCommit(purpose string, number int, text string, members []member) (epoch, bool) {
	commit := decode(text)
	count := (len(commit) - nonceSize) / (idSize + wrappedSize)
	if count < 1 || count > maxMembers || len(commit) != nonceSize+count*(idSize+wrappedSize) || number < 1 {
		return epoch{}, false
	}
	header, wrapped := commit[:nonceSize+count*idSize], commit[nonceSize+count*idSize:]
	e := epoch{number: number}
	for id := range slices.Chunk(header[nonceSize:], idSize) {
		if slices.Contains(e.members, memberID(id)) {
			return epoch{}, false
		}
		e.members = append(e.members, memberID(id))
	}
	e.index = slices.Index(e.members, k.id)
	author := slices.IndexFunc(members, func(m member) bool { return m.id == e.members[0] })
	if e.index < 0 || author < 0 {
		return epoch{}, false
	}
	key := k.pairKey(purpose, members[author], e.members[0], k.id)
	var err error
	e.secret, err = key.Open(nil, header[:nonceSize], wrapped[e.index*wrappedSize:][:wrappedSize],
		commitData(number, header))
	return e, err == nil
}

func commitData(number int, header []byte) []byte {
	return append(binary.BigEndian.AppendUint64(nil, uint64(number)), header...)
}

func idOf(public []byte) memberID {
	sum := sha256.Sum256(public)
	return memberID(sum[:idSize])
}

func kdf(secret, salt []byte, label string, length int) []byte {
	return must(hkdf.Key(sha256.New, secret, salt, "hubbub e2ee 1 "+label, length))
}

func newAEAD(key []byte) cipher.AEAD { return must(cipher.NewGCM(must(aes.NewCipher(key)))) }

// must is for primitives that fail only for sizes that this package does not use.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func random(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.Read(b) // never fails
	return b
}

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// decode returns nil for invalid text, which every format rejects by its length.
func decode(text string) []byte {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	return b
}
