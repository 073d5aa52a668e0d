// Keeps `go build ./...` out of node_modules, where the npm package flatted ships Go code.
module hubbub/web/lint
