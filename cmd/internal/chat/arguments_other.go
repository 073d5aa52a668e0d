//go:build !linux

package chat

// hideArgument does nothing where the command line cannot be overwritten.
func hideArgument(string) {}
