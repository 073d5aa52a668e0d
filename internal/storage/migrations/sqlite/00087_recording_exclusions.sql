-- +goose Up

-- Accounts that were deleted while a recording ran. Their tracks are left out of its file.
CREATE TABLE recording_exclusions (
  recording TEXT NOT NULL REFERENCES recordings (id) ON DELETE CASCADE,
  speaker   TEXT NOT NULL, -- user ID
  PRIMARY KEY (recording, speaker)
) WITHOUT ROWID;
