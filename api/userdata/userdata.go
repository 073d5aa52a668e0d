// Package userdata defines how a service exports and erases what it stores about a user.
package userdata

import (
	"context"
	"errors"
	"io"

	"hubbub/api/identity"
)

// Stage orders the providers. Within a stage, they follow the order of their modules.
type Stage int

// The stages, in order. Stored is the default.
const (
	Pending    Stage = iota - 1 // data that would otherwise be stored after the erasure
	Stored                      // most data
	Referenced                  // data that other providers refer to, such as files
)

// Provider exports and deletes one kind of user data. It may lack Export or Erase if another provider covers that.
type Provider struct {
	Name  string // key in the data export; required with Export
	Stage Stage
	// Export calls write with each of the user's records, which are encoded as JSON.
	Export func(ctx context.Context, who identity.Identity, write func(record any) error) error
	// Files calls each for every file of the user. Optional.
	Files func(ctx context.Context, who identity.Identity, each func(File) error) error
	// Erase deletes the user's data before the account is deleted. It must be idempotent.
	Erase func(ctx context.Context, user string) error
	// EraseTokenUser replaces Erase for a user without an account, who can return under the same ID. Optional.
	EraseTokenUser func(ctx context.Context, user string) error
}

// File is a user's file.
type File struct {
	ID   string // alphanumeric
	Name string // a valid file name when joined with ID
	// Open returns the content, which the caller must close, or ErrGone.
	Open func(ctx context.Context) (io.ReadCloser, error)
}

// ErrGone means that a File was deleted after it was listed.
var ErrGone = errors.New("file was deleted")
