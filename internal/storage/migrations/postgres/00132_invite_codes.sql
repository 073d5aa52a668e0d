-- +goose Up

-- The invitations that have a short code. A row admits nobody: the code and the signature both need the signing key.
CREATE TABLE invite_codes (
  id         TEXT PRIMARY KEY, -- a hash of the code
  unsigned   TEXT NOT NULL, -- the invitation's token without its signature
  invitation TEXT NOT NULL, -- its ID, as in grants
  room       TEXT NOT NULL,
  creator    TEXT NOT NULL, -- a user ID; '' for an adopted invitation whose creator was erased
  network    TEXT NOT NULL, -- whose quota it counts against
  ttl        BIGINT NOT NULL, -- the lifetime that was requested, in milliseconds
  seq        BIGINT NOT NULL, -- orders a creator's codes for one room, whatever the nodes' clocks say
  expires_at BIGINT NOT NULL -- Unix milliseconds
);
CREATE INDEX invite_codes_creator ON invite_codes (creator, room, seq);
CREATE INDEX invite_codes_network ON invite_codes (network);
CREATE INDEX invite_codes_expiry ON invite_codes (expires_at);
