-- +goose Up

-- Every room has a conversation from its creation. This adds the missing ones.
INSERT INTO conversations (kind, unique_key, name, maker, last_at, keep)
  SELECT 'room', 'room ' || name, name, 0, created_at, keep FROM rooms
  WHERE removed_at = 0 AND conversation NOT IN (SELECT id FROM conversations WHERE kind = 'room')
  ON CONFLICT (unique_key) DO UPDATE SET keep = excluded.keep;
UPDATE rooms SET conversation = (SELECT id FROM conversations WHERE unique_key = 'room ' || rooms.name)
  WHERE removed_at = 0 AND conversation NOT IN (SELECT id FROM conversations WHERE kind = 'room');
