-- +goose Up

-- When the credentials that act for the account were last revoked, as by a new password. 0: never.
ALTER TABLE accounts ADD COLUMN revoked_at BIGINT NOT NULL DEFAULT 0;
-- The rank that disabled the account or left a bot without a token, and that banned a user. 0: unknown.
ALTER TABLE accounts ADD COLUMN restricted_by INTEGER NOT NULL DEFAULT 0;
ALTER TABLE user_bans ADD COLUMN decided_by INTEGER NOT NULL DEFAULT 0;
-- The link's creator, as JSON. Empty for the operator's links and those of earlier releases.
ALTER TABLE links ADD COLUMN issuer TEXT NOT NULL DEFAULT '';

-- A database that has been used keeps the earlier behavior. A new one has no rows, and so the stricter defaults.
INSERT INTO settings (name, value)
SELECT column1, column2 FROM (VALUES ('room creation', 'members'), ('transcription', 'all')) AS earlier
WHERE EXISTS (SELECT 1 FROM settings) OR EXISTS (SELECT 1 FROM people) OR EXISTS (SELECT 1 FROM rooms);
