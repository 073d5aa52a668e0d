package accounts

// InvitationKey returns the key that signs room invitations when no API keys are configured. It is stable across nodes
// and restarts, and nil until the database has been read.
func (p *Service) InvitationKey() []byte {
	if len(p.serverSettings.Load().signingKey) == 0 {
		return nil
	}
	return p.sign("invitation to a room", nil)
}
