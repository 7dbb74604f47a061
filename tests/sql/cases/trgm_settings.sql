-- pg_settings lists the thresholds of pg_trgm.
CREATE EXTENSION pg_trgm;
SELECT similarity('a', 'a');
SET pg_trgm.word_similarity_threshold = 0.25;
SELECT name, setting, unit, category, context, vartype, source, min_val, max_val, boot_val, reset_val, pending_restart
FROM pg_settings WHERE name LIKE 'pg\_trgm.%' ORDER BY name COLLATE "C";
DROP EXTENSION pg_trgm;
