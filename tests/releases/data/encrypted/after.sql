-- Runs after the checkpoint, so a killed node has these changes only in its log.
UPDATE placed SET words = 'changed' WHERE id % 9 = 0;
DELETE FROM notes WHERE id % 7 = 0;
