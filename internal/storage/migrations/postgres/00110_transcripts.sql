-- +goose Up

-- 1: the recording is transcribed once it is posted.
ALTER TABLE recordings ADD COLUMN transcript INTEGER NOT NULL DEFAULT 0;

-- Recordings whose transcript is not finished.
CREATE TABLE transcript_jobs (
  file     TEXT NOT NULL PRIMARY KEY REFERENCES files (id) ON DELETE CASCADE,
  music    TEXT NOT NULL, -- JSON: for each track, the intervals in which it was sent as music
  speaker  INTEGER NOT NULL DEFAULT 0, -- the track to continue with
  done_ms  BIGINT NOT NULL DEFAULT 0, -- how much of that track is done
  bytes    BIGINT NOT NULL DEFAULT 0, -- of the lines so far
  failures INTEGER NOT NULL DEFAULT 0, -- attempts in a row without progress
  due_at   BIGINT NOT NULL -- when a node may claim it; identifies the claim
);

-- The transcript of a recording.
CREATE TABLE transcript_lines (
  file     TEXT NOT NULL REFERENCES files (id) ON DELETE CASCADE,
  start_ms BIGINT NOT NULL,
  speaker  INTEGER NOT NULL, -- the index of the track
  end_ms   BIGINT NOT NULL,
  body     TEXT NOT NULL,
  PRIMARY KEY (file, start_ms, speaker)
);
