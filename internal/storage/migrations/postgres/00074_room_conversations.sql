-- +goose Up

-- Every room has a conversation from its creation. During a rolling upgrade, nodes of the earlier release write rooms
-- without one, so the trigger creates it.

-- +goose StatementBegin
CREATE FUNCTION open_room_conversation() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO conversations (kind, unique_key, name, maker, last_at, keep)
    VALUES ('room', 'room ' || NEW.name, NEW.name, 0, NEW.created_at, NEW.keep)
    ON CONFLICT (unique_key) DO UPDATE SET keep = excluded.keep
    RETURNING id INTO NEW.conversation;
  RETURN NEW;
END $$;
-- +goose StatementEnd
CREATE TRIGGER rooms_conversation BEFORE INSERT OR UPDATE ON rooms
  FOR EACH ROW WHEN (NEW.conversation = 0 AND NEW.removed_at = 0) EXECUTE FUNCTION open_room_conversation();

UPDATE room_changes SET last = last + 1;
UPDATE rooms SET conversation = 0, changed = (SELECT last FROM room_changes)
  WHERE removed_at = 0 AND conversation NOT IN (SELECT id FROM conversations WHERE kind = 'room');
