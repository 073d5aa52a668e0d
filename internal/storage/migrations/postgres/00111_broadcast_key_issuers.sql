-- +goose Up

-- Who created a stream key or listen link. Both are empty for those of earlier releases, which keep their rights.
ALTER TABLE broadcast_keys ADD COLUMN issuer_user TEXT NOT NULL DEFAULT '';
ALTER TABLE broadcast_keys ADD COLUMN issuer TEXT NOT NULL DEFAULT ''; -- JSON of a policy.Issuer
