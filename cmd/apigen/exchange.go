package main

// exchange is what a route's Go types do not show: headers, statuses, media types and credentials.
// test/helpers/contract compares it with every request that the tests make.
type exchange struct {
	id         string // "": derived from the pattern
	security   []schema
	parameters []schema
	body       schema // content by media type; nil: derived from the route
	responses  schema // the successful ones; nil: derived from the route
}

// Security schemes, and the entry that makes credentials optional.
const (
	anonymous   = ""
	apiKey      = "apiKey"
	bearerToken = "token"
	cookie      = "cookie"
	filesCookie = "filesCookie"
)

func anyOf(schemes ...string) []schema {
	alternatives := make([]schema, len(schemes))
	for i, name := range schemes {
		if alternatives[i] = (schema{}); name != anonymous {
			alternatives[i][name] = []string{}
		}
	}
	return alternatives
}

func securitySchemes() schema {
	return schema{
		apiKey: schema{
			"type":        "http",
			"scheme":      "basic",
			"description": "An API key (`--api-key=ID:SECRET`): the ID is the user name, the secret the password.",
		},
		bearerToken: schema{
			"type":   "http",
			"scheme": "bearer",
			"description": "An access token (JWT), or the token of a signed-in device or a bot, " +
				"as for the method `connect`. `/v1/remote` takes only a remote-control token.",
		},
		cookie: schema{
			"type":        "apiKey",
			"in":          "cookie",
			"name":        "hubbub_device",
			"description": "Set in a browser that has signed in.",
		},
		filesCookie: schema{
			"type":        "apiKey",
			"in":          "cookie",
			"name":        "hubbub_files",
			"description": "Set by `POST /v1/files/access`. It is valid for downloads only.",
		},
	}
}

func header(description string, value schema) schema {
	return schema{"description": description, "required": true, "schema": value}
}

func optional(header schema) schema {
	header["required"] = false
	return header
}

func requestHeader(name string, header schema) schema {
	header["name"], header["in"] = name, "header"
	return header
}

func anyString() schema { return schema{"type": "string"} }
func byteCount() schema { return schema{"type": "integer", "minimum": 0} }

func binary(mediaTypes ...string) schema {
	content := make(schema)
	for _, name := range mediaTypes {
		content[name] = schema{"schema": schema{"type": "string", "format": "binary"}}
	}
	return content
}

// The headers of tus 1.0.0: https://tus.io/protocols/resumable-upload.
func tusResumable() schema {
	return header("The version of the tus protocol.", schema{"type": "string", "enum": []string{"1.0.0"}})
}
func uploadOffset() schema {
	return header("The number of bytes the server has received.", byteCount())
}
func uploadLength() schema { return header("The size of the whole file in bytes.", byteCount()) }
func uploadMetadata() schema {
	return optional(
		header(
			"Comma-separated pairs of a key and a Base64 value: `filename`, and for a voice message `duration` (ms) and `waveform`.",
			anyString(),
		),
	)
}

// exchanges returns the exchanges by route pattern. Other routes take and return JSON, and accept
// a token or a cookie without requiring one.
func (p *protocol) exchanges() map[string]exchange {
	public, user := []schema{}, anyOf(bearerToken, cookie)
	visitor, uploader := anyOf(anonymous, apiKey, bearerToken, cookie), anyOf(apiKey, bearerToken, cookie)
	reader := anyOf(apiKey, bearerToken, cookie, filesCookie)
	description := exchange{
		security: public,
		responses: schema{
			"200": schema{"description": "The document.", "content": inJSON(schema{"type": "object"})},
			"304": notModified(),
		},
	}
	return withBroadcast(map[string]exchange{
		"POST /v1/rpc": {
			id: "callMethod", security: anyOf(apiKey, bearerToken), body: inJSON(p.rpcRequests()),
			responses: schema{
				"200": schema{"description": "The method's result or error.", "content": inJSON(p.rpcResponse())},
				"204": schema{"description": "The request had no `id`."},
			},
		},
		"GET /v1/openrpc.json": description,
		"GET /v1/openapi.json": description,
		"POST /v1/remote/{action}": {
			id: "controlRemotely", security: anyOf(bearerToken), body: schema{},
			responses: schema{"204": schema{"description": "The action was sent to the user's voice session."}},
		},
		"GET /v1/door":  {security: visitor},
		"GET /v1/rooms": {security: visitor},

		"POST /v1/files": {
			id: "createUpload", security: uploader, body: schema{},
			parameters: []schema{
				requestHeader("Tus-Resumable", tusResumable()),
				requestHeader("Upload-Length", uploadLength()),
				requestHeader("Upload-Metadata", uploadMetadata()),
			},
			responses: schema{"201": schema{
				"description": "The upload was created. Send its content with `PATCH`.",
				"headers": schema{
					"Tus-Resumable": tusResumable(),
					"Location":      header("The upload's path, which ends with the file's id.", anyString()),
				},
			}},
		},
		"PATCH /v1/files/{id}": {
			id:       "appendToUpload",
			security: uploader,
			body:     binary("application/offset+octet-stream"),
			parameters: []schema{
				requestHeader("Tus-Resumable", tusResumable()),
				requestHeader("Upload-Offset", uploadOffset()),
			},
			responses: schema{"204": schema{
				"description": "The bytes were stored.",
				"headers":     schema{"Tus-Resumable": tusResumable(), "Upload-Offset": uploadOffset()},
			}},
		},
		"HEAD /v1/files/{id}": {
			id:         "inspectUpload",
			security:   reader,
			parameters: []schema{requestHeader("Tus-Resumable", optional(tusResumable()))},
			responses: schema{"304": notModified(), "200": schema{
				"description": "With `Tus-Resumable`, the state of the upload. Without it, the headers of a download.",
				"headers": schema{
					"Tus-Resumable":   optional(tusResumable()),
					"Upload-Offset":   optional(uploadOffset()),
					"Upload-Length":   optional(uploadLength()),
					"Upload-Metadata": uploadMetadata(),
				},
			}},
		},
		"DELETE /v1/files/{id}": {
			id:         "deleteUpload",
			security:   uploader,
			parameters: []schema{requestHeader("Tus-Resumable", tusResumable())},
			responses: schema{
				"204": schema{
					"description": "The upload was deleted.",
					"headers":     schema{"Tus-Resumable": tusResumable()},
				},
			},
		},
		"POST /v1/files/access":             {security: uploader, body: schema{}},
		"GET /v1/files/{id}":                download("downloadFile", reader, "*/*"),
		"GET /v1/files/{id}/parts/{part}":   download("downloadRecordingPart", reader, "*/*"),
		"GET /v1/files/{id}/transcript":     {id: "getTranscript", security: reader},
		"GET /v1/files/{id}/transcript.vtt": download("downloadTranscriptWebVTT", reader, "text/vtt"),
		"GET /v1/files/{id}/transcript.txt": download("downloadTranscriptText", reader, "text/plain"),
		"GET /v1/files/{id}/mix": {
			id: "downloadRecordingMix", security: reader,
			responses: schema{"200": schema{"description": "The mixed recording.", "content": binary("audio/ogg")}},
		},
		"GET /v1/files/{id}/preview": {
			id:       "downloadThumbnail",
			security: reader,
			responses: schema{
				"200": schema{"description": "The thumbnail.", "content": binary("image/*")},
				"304": notModified(),
			},
		},

		"GET /v1/pictures/{id}": {
			security:  public,
			responses: schema{"2XX": schema{"description": "The avatar.", "content": binary("image/*")}},
		},
		"PUT /v1/account/picture":    {security: user},
		"DELETE /v1/account/picture": {security: user},
		"GET /v1/account/export": {security: user, responses: schema{"200": schema{
			"description": "The account's data: JSON, or with `files` a ZIP archive.",
			"content": schema{
				"application/json": schema{"schema": schema{"type": "object"}},
				"application/zip":  schema{},
			},
		}}},
		"GET /v1/account/provider": {responses: schema{"303": schema{
			"description": "The browser returns to the web app.",
			"headers":     schema{"Location": header("The page where the sign-in began.", anyString())},
		}}},
		"POST /v1/account/provider/logout": {
			security: public,
			body: schema{"application/x-www-form-urlencoded": schema{"schema": schema{
				"type":       "object",
				"required":   []string{"logout_token"},
				"properties": schema{"logout_token": anyString()},
			}}},
		},

		"GET /v1/notifications/conversations/{id}":       {security: user},
		"POST /v1/notifications/conversations/{id}/told": {security: user},
		"GET /v1/notifications/calls/{id}":               {security: user},
		"POST /v1/notifications/calls/{id}/decline":      {security: user},
		"GET /v1/notifications/rings/{id}":               {security: user},
		"POST /v1/notifications/rings/{id}/decline":      {security: user},
	})
}

func notModified() schema { return schema{"description": "The `If-None-Match` header matches."} }

func download(id string, security []schema, mediaType string) exchange {
	return exchange{
		id: id, security: security,
		parameters: []schema{
			{
				"name":        "download",
				"in":          "query",
				"schema":      anyString(),
				"description": "If present, browsers save the file instead of showing it.",
			},
			requestHeader("Range", optional(header("The bytes to return (RFC 9110, section 14.2).", anyString()))),
		},
		responses: schema{
			"200": schema{"description": "The content.", "content": binary(mediaType)},
			"206": schema{"description": "The requested range.", "content": binary(mediaType)},
			"304": notModified(),
		},
	}
}

// tusDiscovery describes OPTIONS /v1/files, which is served with the CORS preflight and has no route.
func tusDiscovery() schema {
	return schema{
		"operationId": "discoverUploads",
		"summary":     "Returns the tus version, extensions and size limit.",
		"security":    []schema{},
		"responses": withErrors(schema{"204": schema{"description": "The server's capabilities.", "headers": schema{
			"Tus-Resumable": tusResumable(), "Tus-Version": header("The supported versions.", anyString()),
			"Tus-Extension": header("The supported extensions, separated by commas.", anyString()),
			"Tus-Max-Size":  header("The largest file size in bytes.", byteCount()),
		}}}),
	}
}
