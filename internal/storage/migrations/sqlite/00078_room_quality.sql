-- +goose Up

-- A room's audio bitrate cap per participant, in kbit/s; 0: not set.
ALTER TABLE rooms ADD COLUMN quality INTEGER NOT NULL DEFAULT 0;
