-- +goose Up

-- A room's voice whisper mode: 'hidden', 'shown' or 'off'.
ALTER TABLE rooms ADD COLUMN asides TEXT NOT NULL DEFAULT 'hidden';
