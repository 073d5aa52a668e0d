package e2ee

import (
	"crypto/cipher"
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
	nonce := random(nonceSize)
	return chatPrefix + encode(
		g.keys.chat.Seal(slices.Clone(nonce), nonce, append([]byte{kind}, text...), []byte(user)),
	)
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
