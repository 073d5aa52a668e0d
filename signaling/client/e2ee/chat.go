package e2ee

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"slices"
	"strings"
)

const chatPrefix = "e2ee1:"

// The first byte of a decrypted message.
const (
	kindChat    = 0
	kindWhisper = 1
	kindCaption = 2
)

// The nonce of a message is random bytes, a mark that says that a name follows, and a tag of the sender's name. The
// cipher authenticates the nonce, so the server cannot remove the name, and clients of v0.0.3 see a random one.
const (
	randomSize  = 4
	markSize    = 3
	nameTagSize = 5
)

// maxRemembered is how many messages, and how many captions, are remembered to recognize a repeat.
const maxRemembered = 20_000

// Envelope is a message or caption as the server delivers it.
type Envelope struct {
	ID         string // different for each message of the history, and the same whenever that message is delivered
	User, Name string
	Sealed     string
}

// Message is a decrypted message or caption with its sender.
type Message struct {
	Text

	Name  string // the one to show
	Check NameCheck
}

// Text is a decrypted message.
type Text struct {
	Text    string
	Whisper bool // it was sent to this client alone
}

// SealChat encrypts a chat message from this user for everyone with the room key.
func (g *Group) SealChat(user, text string) string { return g.sealText(kindChat, user, text) }

// SealCaption encrypts a caption of this user's speech for everyone with the room key.
func (g *Group) SealCaption(user, text string) string { return g.sealText(kindCaption, user, text) }

// OpenCaption decrypts a caption of this user. It returns false if it is forged or another kind of message.
func (g *Group) OpenCaption(user, sealed string) (string, bool) {
	encoded, found := strings.CutPrefix(sealed, chatPrefix)
	content, ok := openWithNonce(g.keys.chat, decode(encoded), user)
	if !found || !ok || len(content) == 0 || content[0] != kindCaption {
		return "", false
	}
	return string(content[1:]), true
}

func (g *Group) sealText(kind byte, user, text string) string {
	nonce, content := random(nonceSize), append([]byte{kind}, text...)
	if name := g.own.current; name != "" {
		r := nonce[:randomSize]
		nonce = slices.Concat(r, g.keys.mark(r, user, content), g.keys.nameTag(r, user, name, content))
	}
	return chatPrefix + encode(g.keys.chat.Seal(slices.Clone(nonce), nonce, content, []byte(user)))
}

func (k *keyring) mark(r []byte, user string, content []byte) []byte {
	return k.nameMAC(markSize, labelMark, r, digest(user), content)
}

func (k *keyring) nameTag(r []byte, user, name string, content []byte) []byte {
	return k.nameMAC(nameTagSize, labelName, r, digest(user), digest(normalizeName(name)), content)
}

// ReadChat is [Group.OpenChat] with a check of the sender's name. It also returns false for a message that has come
// before under another ID.
func (g *Group) ReadChat(e Envelope) (Message, bool) {
	text, ok := g.OpenChat(e.User, e.Sealed)
	if !ok {
		return Message{}, false
	}
	m, nonce := g.attribute(e, text)
	if first, _ := g.messages.remember(nonce, e.ID); first != e.ID {
		return Message{}, false
	}
	return m, true
}

// ReadCaption is [Group.OpenCaption] with a check of the sender's name. It also returns false for a caption that has
// come before.
func (g *Group) ReadCaption(e Envelope) (Message, bool) {
	text, ok := g.OpenCaption(e.User, e.Sealed)
	if !ok {
		return Message{}, false
	}
	m, nonce := g.attribute(e, Text{Text: text})
	if _, isNew := g.captions.remember(nonce, ""); !isNew {
		return Message{}, false
	}
	return m, true
}

// attribute checks the name of an authentic message.
func (g *Group) attribute(e Envelope, text Text) (Message, [nonceSize]byte) {
	sealed := decode(strings.TrimPrefix(e.Sealed, chatPrefix))
	content, _ := openWithNonce(g.keys.chat, sealed, e.User)
	nonce := [nonceSize]byte(sealed)
	r, mark, tag := nonce[:randomSize], nonce[randomSize:][:markSize], nonce[randomSize+markSize:]
	if !hmac.Equal(mark, g.keys.mark(r, e.User, content)) {
		return Message{text, e.Name, NameOlder}, nonce
	}
	names := []string{e.Name}
	if i := slices.IndexFunc(g.members, func(m member) bool { return m.User == e.User }); i >= 0 {
		names = append(names, g.members[i].shownName()) // the two differ if a message crosses a rename
	}
	for _, name := range names {
		if hmac.Equal(tag, g.keys.nameTag(r, e.User, name, content)) {
			return Message{text, name, NameVerified}, nonce
		}
	}
	return Message{text, UnknownName, NameFailed}, nonce
}

// seenNonces remembers the ID under which each of the latest messages came first.
type seenNonces struct {
	ids   map[[nonceSize]byte]string
	order [][nonceSize]byte
}

func (s *seenNonces) remember(nonce [nonceSize]byte, id string) (first string, isNew bool) {
	if first, seen := s.ids[nonce]; seen {
		return first, false
	}
	if s.ids == nil {
		s.ids = make(map[[nonceSize]byte]string)
	}
	s.ids[nonce], s.order = id, append(s.order, nonce)
	if len(s.order) > maxRemembered {
		delete(s.ids, s.order[0])
		s.order = s.order[1:]
	}
	return id, true
}

// OpenChat decrypts a message from this user. It returns false if the message is forged, of an unknown kind, or a
// whisper to someone else.
func (g *Group) OpenChat(user, sealed string) (Text, bool) {
	const keyPackageSize = publicKeySize + sha256.Size
	encoded, found := strings.CutPrefix(sealed, chatPrefix)
	content, ok := openWithNonce(g.keys.chat, decode(encoded), user)
	switch {
	case !found || !ok || len(content) == 0:
		return Text{}, false
	case content[0] == kindChat:
		return Text{Text: string(content[1:])}, true
	case content[0] != kindWhisper || len(content) < 1+keyPackageSize:
		return Text{}, false
	}
	sender, ok := g.keys.verify(user, content[1:1+keyPackageSize])
	if !ok {
		return Text{}, false
	}
	text, ok := openWithNonce(g.keys.pairKey("text whisper", sender, sender.id, g.keys.id), content[1+keyPackageSize:],
		user)
	return Text{Text: string(text), Whisper: ok}, ok
}

func openWithNonce(key cipher.AEAD, sealed []byte, user string) ([]byte, bool) {
	if len(sealed) < nonceSize {
		return nil, false
	}
	plaintext, err := key.Open(nil, sealed[:nonceSize], sealed[nonceSize:], []byte(user))
	return plaintext, err == nil
}
