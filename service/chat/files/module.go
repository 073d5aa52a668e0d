package files

import (
	"net/http"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
)

// Module returns the routes for uploads and downloads.
func (f *Files) Module() module.Module {
	return module.Module{
		Topic:  "Files",
		Routes: f.Routes(),
		Mount:  mount(f),
		// tus clients discover the upload limits with OPTIONS.
		ServesOptions: func(path string) bool { return strings.HasPrefix(path, Path) },
		UserData:      []userdata.Provider{f.userData()},
	}
}

// Disabled returns the module of a server without file storage, whose routes say so.
func Disabled() module.Module {
	return module.Module{Mount: mount(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteError(w, wire.NotFound("this server takes no files"))
	}))}
}

// mount leaves the routing to h, since tus can override the method.
func mount(h http.Handler) func(*caller.Mux) {
	return func(mux *caller.Mux) {
		mux.Handle(wire.PublicRoute(Path), h.ServeHTTP)
		mux.Handle(wire.PublicRoute(Path+"/"), h.ServeHTTP)
	}
}
