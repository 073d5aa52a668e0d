package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGoClientTableErrorsNameTheirCause(t *testing.T) {
	t.Parallel()
	p, err := readProtocol("../..")
	require.NoError(t, err)
	for table, want := range map[string]string{
		"Nobody:":                    "Nobody: the protocol has no object, method or route Nobody",
		"User: {skip: [id]}":         `unknown field "skip"`,
		"User: {types: {age: int}}":  "User: User has no field age",
		"Account: {embed: Person}":   "Account: no entry Person to embed",
		"TypingEvent: {omit: [seq]}": "TypingEvent has no field seq",
		"TypingEvent:":               "TypingEvent: user: add an entry for User, or omit the field",
	} {
		_, err := p.goClient([]byte(table))
		assert.ErrorContains(t, err, want, table)
	}
}

func TestGoFieldNames(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"id": "ID", "keyId": "KeyID", "userIds": "UserIDs", "iceServers": "ICEServers", "idle": "Idle",
		"pin": "PIN", "pinned": "Pinned",
	} {
		assert.Equal(t, want, goFieldName(name))
	}
}
