package wire

// Values of [ErrorData.Encryption].
const (
	KeyRequired      = "key_required"
	WrongKey         = "wrong_key"
	NotEncrypted     = "not_encrypted"
	PlaintextRefused = "plaintext_refused"
)

// WithEncryption names end-to-end encryption as the cause of e, and returns e.
func (e *Error) WithEncryption(cause string) *Error {
	e.Data.Encryption = cause
	return e
}
