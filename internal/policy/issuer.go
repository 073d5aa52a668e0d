package policy

// Issuer is the user behind a derived credential, such as a stream key or an invitation. The credential has no more
// rights than they have when it is used. It is stored and signed as JSON. The zero value stands for a credential of an
// earlier release, or of the operator, which keeps its rights.
type Issuer struct {
	User string `json:"user,omitempty"`
	Kind Kind   `json:"kind,omitempty"`
	// Admin and Host are rights that only a token or an ephemeral room knew of, and that cannot be looked up later.
	Admin bool `json:"admin,omitempty"`
	Host  bool `json:"host,omitempty"`
	// At is no earlier than the account's last new password before the credential was issued, in Unix milliseconds. It
	// is set only for one that acts for the account, and so ends with the next.
	At int64 `json:"at,omitempty"`
}
