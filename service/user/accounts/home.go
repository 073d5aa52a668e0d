package accounts

import "hubbub/service/user/accounts/accountwire"

// Home is the server information that a client receives when it connects.
type Home struct {
	// The server's name. Empty until an owner sets it.
	Name string `json:"name"`
	// The sign-up policy.
	Registration string `json:"registration" enum:"invite,approve,open,closed"`
	// Who may create persistent rooms.
	RoomCreation string `json:"roomCreation,omitempty" enum:"members,moderators"`
	// Who may use the speech service, if the server has one.
	Transcription string `json:"transcription,omitempty" enum:"all,members,hosts,off"`
	// The operator has set `roomCreation`, so `change_server` cannot.
	RoomCreationFixed bool `json:"roomCreationFixed,omitempty"`
	// The operator has set `transcription`, so `change_server` cannot.
	TranscriptionFixed bool `json:"transcriptionFixed,omitempty"`
	// After how many days the server deletes any message. -1 is never. A room's `keep` can only shorten it.
	RetentionDays int `json:"retentionDays,omitempty"`
	// Whether guests and accounts of less than a day have a lower posting rate.
	LimitNewcomers *bool `json:"limitNewcomers,omitempty"`
	// Unless 0, newcomers are paused: guests, and members whose account was created after this Unix time in
	// milliseconds.
	PausedAfter int64 `json:"pausedAfter,omitempty"`
	// The number of accounts that wait for approval. It is 0 for all but moderators with an account.
	WaitingAccounts int `json:"waitingAccounts,omitempty"`
	// Whether data persists across restarts.
	Lasting bool `json:"lasting"`
	// The origin for links to share, such as `https://voice.example.org`. Present only if the page was opened at a
	// loopback or private address of a server that has a public one.
	PublicOrigin string `json:"publicOrigin,omitempty"`
	// Whether passkey sign-in is available.
	Passkeys bool `json:"passkeys"`
	// Whether guests can join without an account or invitation.
	Guests bool `json:"guests"`
	// Whether the `translate` method is available.
	Translates bool `json:"translates,omitempty"`
	// Whether messages with a URL get a `link` preview a few seconds later.
	Previews bool `json:"previews,omitempty"`
	// Whether the operator has turned off end-to-end encrypted rooms.
	NoEncryptedRooms bool `json:"noEncryptedRooms,omitempty"`
	// The single sign-on provider, if any.
	Provider *ProviderInfo `json:"provider,omitempty"`
	// The signed-in account. Absent for guests.
	Account *accountwire.Account `json:"account,omitempty"`
	// Absent if uploads are disabled.
	Files *FileLimits `json:"files,omitempty"`
}

// ProviderInfo is a Provider of the protocol: an OpenID Connect provider, such as Keycloak or
// Google.
type ProviderInfo struct {
	// The display name.
	Name string `json:"name"`
	// The issuer URL.
	Issuer string `json:"issuer"`
	// The provider was unavailable at the last check. It may have recovered since.
	Away bool `json:"away,omitempty"`
}

// FileLimits are the limits on uploads and recordings.
type FileLimits struct {
	// The maximum file size in bytes.
	Most int64 `json:"most"`
	// The maximum duration of a room recording in milliseconds. Absent if recording is disabled.
	Recording int64 `json:"recording,omitempty"`
}
