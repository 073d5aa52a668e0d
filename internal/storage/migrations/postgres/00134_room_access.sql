-- +goose Up

ALTER TABLE rooms ADD COLUMN remove_unadmitted BOOLEAN NOT NULL DEFAULT FALSE;
ALTER TABLE rooms ADD COLUMN announce_readers BOOLEAN NOT NULL DEFAULT FALSE;
-- When the room opened as an ephemeral one, if it has kept the invitations of that time.
ALTER TABLE rooms ADD COLUMN links_since BIGINT NOT NULL DEFAULT 0; -- Unix milliseconds; 0: it has not
