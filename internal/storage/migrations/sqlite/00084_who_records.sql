-- +goose Up

-- Who may record a persistent room: all, members or hosts.
ALTER TABLE rooms ADD COLUMN record TEXT NOT NULL DEFAULT 'hosts';
