package wire

// Values of [ErrorData.Encryption].
const (
	KeyRequired      = "key_required"
	WrongKey         = "wrong_key"
	NotEncrypted     = "not_encrypted"
	PlaintextRefused = "plaintext_refused"
	// EncryptionForbidden means that the operator has turned encrypted rooms off.
	EncryptionForbidden = "forbidden"
)

// KeyChange is the last `change_key` of an encrypted room.
type KeyChange struct {
	// The author's user ID.
	By string `json:"by"`
	// The author's key package under the replaced key.
	KeyPackage string `json:"keyPackage"`
	// The new key, encrypted for each recipient.
	Commit string `json:"commit"`
	// The replaced keys, encrypted with the new one.
	History string `json:"history"`
}

// WithEncryption names end-to-end encryption as the cause of e, and returns e.
func (e *Error) WithEncryption(cause string) *Error {
	e.Data.Encryption = cause
	return e
}
