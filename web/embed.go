// Package web embeds and serves the web app.
//
// Vite builds the single-page app from web/app into web/dist/app. Files are read and hashed at startup. The build
// provides Brotli copies, and gzip is made on first request. A binary built without Node serves a placeholder page, so
// that `go build ./cmd/hubbub` always works.
package web

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
)

//go:embed all:dist
var dist embed.FS

//go:embed unbuilt.html
var unbuilt []byte

// Handler serves the embedded web app with security headers: index.html for the app's routes, assets by name, and 404
// otherwise. frameAncestors returns the origins that may embed it. The handler is safe for concurrent use.
func Handler(frameAncestors func() []string) http.Handler {
	app, err := fs.Sub(dist, "dist/app")
	if err != nil {
		panic(err) // only a malformed constant path can do this
	}
	h, err := newHandler(app, frameAncestors)
	if err != nil {
		panic(fmt.Errorf("read the embedded page: %w", err)) // files embedded in the binary can always be read
	}
	return h
}

// IsBuilt reports whether the web app is embedded.
func IsBuilt() bool {
	_, err := fs.Stat(dist, "dist/app/"+indexName)
	return err == nil
}

// newHandler serves the app in root, or the placeholder if root has no index.html.
func newHandler(root fs.FS, frameAncestors func() []string) (http.Handler, error) {
	if _, err := fs.Stat(root, indexName); errors.Is(err, fs.ErrNotExist) {
		return appHandler{index: newAsset(indexName, inMemory(unbuilt)), frameAncestors: frameAncestors}, nil
	}
	assets, err := loadAssets(root)
	if err != nil {
		return nil, err
	}
	delete(assets, listenName) // see ListenPage
	return appHandler{index: assets[indexName], assets: assets, frameAncestors: frameAncestors}, nil
}
