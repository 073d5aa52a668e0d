-- +goose Up

ALTER TABLE rooms ADD COLUMN remove_unadmitted INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN announce_readers INTEGER NOT NULL DEFAULT 0;
-- When the room opened as an ephemeral one, if it has kept the invitations of that time.
ALTER TABLE rooms ADD COLUMN links_since INTEGER NOT NULL DEFAULT 0; -- Unix milliseconds; 0: it has not
