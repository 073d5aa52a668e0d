-- +goose Up

-- Indexes on foreign keys, which deleting a referenced row would otherwise scan for.
CREATE INDEX links_person ON links (person);
CREATE INDEX rooms_maker ON rooms (maker);
CREATE INDEX room_people_made_by ON room_people (made_by);
CREATE INDEX room_log_made_by ON room_log (made_by);
CREATE INDEX room_log_target ON room_log (target);

-- Finds the notifications to update when a message changes.
DROP INDEX pushes_shown;
CREATE INDEX pushes_conversation ON pushes (conversation, seq) WHERE call = '';
