-- +goose Up

-- Accounts. The "C" collation compares bytes, which prefix searches need.
CREATE TABLE accounts (
  person     BIGINT NOT NULL PRIMARY KEY REFERENCES people (key),
  login      TEXT NOT NULL,                    -- as the user typed it
  login_key  TEXT COLLATE "C" NOT NULL UNIQUE, -- normalized for comparison
  name       TEXT NOT NULL,
  name_key   TEXT COLLATE "C" NOT NULL,        -- normalized for search
  password   TEXT NOT NULL,                    -- a hash in the PHC string format
  role       TEXT NOT NULL,                    -- owner, moderator or member
  state      TEXT NOT NULL,                    -- active, waiting or disabled
  about      TEXT NOT NULL,
  hue        INTEGER,
  picture    TEXT,                             -- the avatar's ID in pictures
  created_at BIGINT NOT NULL,
  seen_at    BIGINT
);
CREATE INDEX accounts_name ON accounts (name_key);

-- Signed-in devices.
CREATE TABLE devices (
  id         TEXT NOT NULL PRIMARY KEY,
  person     BIGINT NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  secret     BYTEA NOT NULL, -- SHA-256 of the token
  label      TEXT NOT NULL,
  created_at BIGINT NOT NULL,
  used_at    BIGINT NOT NULL
);
CREATE INDEX devices_person ON devices (person);

CREATE TABLE passkeys (
  id         TEXT NOT NULL PRIMARY KEY, -- the credential ID, in base64url
  person     BIGINT NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  label      TEXT NOT NULL,
  credential TEXT NOT NULL,             -- JSON, with the public key
  created_at BIGINT NOT NULL,
  used_at    BIGINT
);
CREATE INDEX passkeys_person ON passkeys (person);

-- Links that create an account or reset its credentials.
CREATE TABLE links (
  id         TEXT NOT NULL PRIMARY KEY,
  secret     BYTEA NOT NULL UNIQUE, -- SHA-256 of the link's secret
  printed    TEXT,                  -- the plain secret of the first owner's link, which each start prints
  kind       TEXT NOT NULL,         -- owner, invite or reset
  person     BIGINT REFERENCES accounts (person) ON DELETE CASCADE, -- the account to reset
  rooms      TEXT NOT NULL,         -- a JSON array
  uses       INTEGER,               -- remaining uses; NULL: unlimited
  expires_at BIGINT,
  created_at BIGINT NOT NULL
);

CREATE TABLE pictures (
  id      TEXT NOT NULL PRIMARY KEY, -- unguessable
  person  BIGINT NOT NULL UNIQUE REFERENCES accounts (person) ON DELETE CASCADE,
  type    TEXT NOT NULL,             -- image/jpeg or image/png
  content BYTEA NOT NULL
);
