package main

import (
	"maps"
	"strings"
)

// withBroadcast adds the exchanges of WHIP (RFC 9725), WHEP and the listen link.
func withBroadcast(all map[string]exchange) map[string]exchange {
	const fragment = "application/trickle-ice-sdpfrag"
	text := func(mediaType string) schema { return schema{mediaType: schema{"schema": anyString()}} }
	// Without the header, the token is in the query.
	token, public := anyOf(anonymous, bearerToken), []schema{}
	etag := func() schema { return header("Identifies the ICE session.", anyString()) }
	for _, protocol := range []string{"Whip", "Whep"} {
		path := "/v1/" + strings.ToLower(protocol) + "/{room}"
		all["POST "+path] = exchange{
			id: "create" + protocol + "Session", security: token, body: text("application/sdp"),
			responses: schema{"201": schema{
				"description": "The SDP answer.", "content": text("application/sdp"),
				"headers": schema{
					"Location": header("The session's path.", anyString()), "ETag": etag(),
					"Link": optional(header("An ICE server, with `rel=\"ice-server\"`.", anyString())),
				},
			}},
		}
		all["PATCH "+path+"/{session}"] = exchange{
			id:       "update" + protocol + "Session",
			security: public,
			body:     text(fragment),
			parameters: []schema{
				requestHeader("If-Match", header("The session's `ETag`, or `*` for an ICE restart.", anyString())),
			},
			responses: schema{
				"200": schema{
					"description": "ICE was restarted.",
					"content":     text(fragment),
					"headers":     schema{"ETag": etag()},
				},
				"204": schema{"description": "The candidates were accepted."},
			},
		}
		all["DELETE "+path+"/{session}"] = exchange{
			id:       "delete" + protocol + "Session",
			security: public,
			body:     schema{},
			responses: schema{
				"200": schema{"description": "The session has ended.", "content": inJSON(schema{"type": "object"})},
			},
		}
	}
	stream := binary("audio/ogg")
	maps.Copy(stream, text("text/html"))
	all["GET /v1/listen/{room}"] = exchange{
		id: "listen", security: token, body: schema{},
		responses: schema{"200": schema{
			"description": "An endless Ogg Opus stream, or the listen page for a browser's navigation.",
			"content":     stream,
		}},
	}
	for path, id := range map[string]string{"events": "listenEvents", "captions": "listenCaptions"} {
		all["GET /v1/listen/{room}/"+path] = exchange{
			id: id, security: token, body: schema{},
			responses: schema{
				"200": schema{"description": "Server-sent events.", "content": text("text/event-stream")},
			},
		}
	}
	return all
}
