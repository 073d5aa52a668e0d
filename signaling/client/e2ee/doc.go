// Package e2ee implements the end-to-end encryption of rooms, as specified in docs/protocol/encryption.md. It does no
// I/O and has no clock: a [Group] is told the room's state, and says when to rotate the keys. Programs use it through
// the Encryption of package client.
package e2ee
