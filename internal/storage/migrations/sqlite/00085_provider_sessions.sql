-- +goose Up

-- Sessions at the OpenID Connect provider, which are revalidated. A device belongs to the one with
-- its issuer, subject and sid.
CREATE TABLE provider_sessions (
  identity     TEXT NOT NULL REFERENCES identities (id) ON DELETE CASCADE,
  sid          TEXT NOT NULL, -- empty if the provider has no session IDs
  token        BLOB, -- the encrypted refresh token; NULL: none
  signed_in_at INTEGER NOT NULL,
  confirmed_at INTEGER NOT NULL, -- the sign-in, or the last successful revalidation
  due_at       INTEGER NOT NULL, -- of the next check
  failed_at    INTEGER NOT NULL DEFAULT 0, -- of the last check; 0: it succeeded
  strikes      INTEGER NOT NULL DEFAULT 0, -- failed checks while those of other sessions succeeded
  lease        TEXT NOT NULL DEFAULT '', -- of the running check; it expires at due_at
  PRIMARY KEY (identity, sid)
);
CREATE INDEX provider_sessions_due ON provider_sessions (due_at);
