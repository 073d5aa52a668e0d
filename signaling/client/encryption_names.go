package client

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"maps"
	"strings"
	"time"

	"hubbub/signaling/client/e2ee"
)

// declarationPause is the time between two attempts to publish our name. The server may delay the result by three
// seconds.
const declarationPause = 3500 * time.Millisecond

// Status returns the room's verification code, and its members with the names that they have authenticated. Show
// those names: [Participant.Name] is only the server's word. If RenamedTo is set, others do not trust this client's
// name until it confirms one with [Client.Update].
func (e *Encryption) Status() e2ee.Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.group.Status()
}

// chosenName returns the name that a client has asked for. It is empty for an account or bot, whose name only the
// server knows.
func chosenName(p ConnectParams) string {
	if p.Token == "" {
		return p.Name
	}
	_, rest, _ := strings.Cut(p.Token, ".")
	payload, _, _ := strings.Cut(rest, ".")
	var claims struct {
		Name string `json:"name"`
	}
	if b, err := base64.RawURLEncoding.DecodeString(payload); err != nil || json.Unmarshal(b, &claims) != nil {
		return ""
	}
	return cmp.Or(claims.Name, p.Name)
}

// updateDeclared sends an update with a declaration that fits it, so that a name and its proof arrive together.
func (c *Client) updateDeclared(ctx context.Context, e *Encryption, ch Change) (Participant, error) {
	select {
	case e.updating <- struct{}{}:
		defer func() { <-e.updating }()
	case <-ctx.Done():
		return Participant{}, ctx.Err()
	}
	user, name := *c.connection().user.Load(), ""
	if ch.Name != nil {
		name = *ch.Name
	}
	attributes := map[string]string{}
	e.mu.Lock()
	if ch.Attributes != nil {
		maps.Copy(attributes, *ch.Attributes)
	} else {
		maps.Copy(attributes, e.attributes)
	}
	attributes[e2ee.DeclarationAttribute] = e.group.Declare(user, name)
	e.mu.Unlock()
	ch.Attributes = &attributes
	p, err := invokeField[Participant](ctx, c, "participant", "update", ch)
	if err == nil {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.attributes = attributes
		if name != "" {
			e.group.SetName(name)
		}
	}
	return p, err
}

// declare publishes our declaration if the room lacks it. It returns nil, or a channel that is signaled when the next
// attempt may follow.
func (c *Client) declare(room *keyedRoom) <-chan time.Time {
	e := room.encryption
	e.mu.Lock()
	needed := e.current == room && e.group.NeedsDeclaration()
	e.mu.Unlock()
	if !needed {
		return nil
	}
	resume := make(chan time.Time, 1)
	go func() { // ends with the response, the connection or the timeout
		ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
		defer cancel()
		pause := declarationPause
		if _, err := c.updateDeclared(ctx, e, Change{}); err != nil {
			pause = rotationRetry
		}
		time.AfterFunc(pause, func() { resume <- time.Now() })
	}()
	return resume
}
