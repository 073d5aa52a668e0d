// Package media holds clients and checks for the tests of the media packages.
package media
