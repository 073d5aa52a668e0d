-- +goose Up

-- Accounts.
CREATE TABLE accounts (
  person     INTEGER NOT NULL PRIMARY KEY REFERENCES people (key),
  login      TEXT NOT NULL,                    -- as the user typed it
  login_key  TEXT NOT NULL UNIQUE, -- normalized for comparison
  name       TEXT NOT NULL,
  name_key   TEXT NOT NULL,        -- normalized for search
  password   TEXT NOT NULL,                    -- a hash in the PHC string format
  role       TEXT NOT NULL,                    -- owner, moderator or member
  state      TEXT NOT NULL,                    -- active, waiting or disabled
  about      TEXT NOT NULL,
  hue        INTEGER,
  picture    TEXT,                             -- the avatar's ID in pictures
  created_at INTEGER NOT NULL,
  seen_at    INTEGER
);
CREATE INDEX accounts_name ON accounts (name_key);

-- Signed-in devices.
CREATE TABLE devices (
  id         TEXT NOT NULL PRIMARY KEY,
  person     INTEGER NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  secret     BLOB NOT NULL, -- SHA-256 of the token
  label      TEXT NOT NULL,
  created_at INTEGER NOT NULL,
  used_at    INTEGER NOT NULL
) WITHOUT ROWID;
CREATE INDEX devices_person ON devices (person);

CREATE TABLE passkeys (
  id         TEXT NOT NULL PRIMARY KEY, -- the credential ID, in base64url
  person     INTEGER NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  label      TEXT NOT NULL,
  credential TEXT NOT NULL,             -- JSON, with the public key
  created_at INTEGER NOT NULL,
  used_at    INTEGER
) WITHOUT ROWID;
CREATE INDEX passkeys_person ON passkeys (person);

-- Links that create an account or reset its credentials.
CREATE TABLE links (
  id         TEXT NOT NULL PRIMARY KEY,
  secret     BLOB NOT NULL UNIQUE, -- SHA-256 of the link's secret
  printed    TEXT,                  -- the plain secret of the first owner's link, which each start prints
  kind       TEXT NOT NULL,         -- owner, invite or reset
  person     INTEGER REFERENCES accounts (person) ON DELETE CASCADE, -- the account to reset
  rooms      TEXT NOT NULL,         -- a JSON array
  uses       INTEGER,               -- remaining uses; NULL: unlimited
  expires_at INTEGER,
  created_at INTEGER NOT NULL
) WITHOUT ROWID;

CREATE TABLE pictures (
  id      TEXT NOT NULL PRIMARY KEY, -- unguessable
  person  INTEGER NOT NULL UNIQUE REFERENCES accounts (person) ON DELETE CASCADE,
  type    TEXT NOT NULL,             -- image/jpeg or image/png
  content BLOB NOT NULL
);
