// Package e2ee implements the end-to-end encryption of rooms, as specified in docs/protocol/encryption.md. It does no
// I/O and has no clock: a [Group] receives the room's state, and reports when to rotate the keys. Programs use it through
// the Encryption of package client.
package e2ee
