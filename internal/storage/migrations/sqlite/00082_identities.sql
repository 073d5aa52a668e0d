-- +goose Up

-- OpenID Connect identities that are linked to accounts.
CREATE TABLE identities (
  id         TEXT NOT NULL PRIMARY KEY,
  issuer     TEXT NOT NULL,    -- the provider
  subject    TEXT NOT NULL,    -- the sub claim
  person     INTEGER NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  label      TEXT NOT NULL,    -- identifies it to its own user
  name       TEXT NOT NULL,    -- the name that the provider last reported
  picture    TEXT NOT NULL,    -- the avatar URL that the provider last reported
  picture_id TEXT NOT NULL,    -- that avatar's ID in pictures
  created_at INTEGER NOT NULL,
  used_at    INTEGER NOT NULL,
  UNIQUE (issuer, subject)
) WITHOUT ROWID;
CREATE INDEX identities_person ON identities (person);

-- The provider, subject and provider session of a device's sign-in. Empty for a password or a passkey.
ALTER TABLE devices ADD COLUMN issuer TEXT NOT NULL DEFAULT '';
ALTER TABLE devices ADD COLUMN subject TEXT NOT NULL DEFAULT '';
ALTER TABLE devices ADD COLUMN sid TEXT NOT NULL DEFAULT '';
CREATE INDEX devices_issuer ON devices (issuer, subject) WHERE issuer <> '';
