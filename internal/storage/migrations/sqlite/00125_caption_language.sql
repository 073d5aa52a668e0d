-- +goose Up

ALTER TABLE rooms ADD COLUMN language TEXT NOT NULL DEFAULT ''; -- a BCP 47 tag; empty: the server's
ALTER TABLE rooms ADD COLUMN vocabulary TEXT NOT NULL DEFAULT ''; -- terms, separated by commas

-- JSON: the room's vocabulary, and the languages of each track.
ALTER TABLE transcript_jobs ADD COLUMN hints TEXT NOT NULL DEFAULT '{}';
