-- The empty label of an enum is a label like others.
CREATE TYPE before AS ENUM ('', 'a');
ALTER TYPE before ADD VALUE 'to' AFTER '';
ALTER TYPE before ADD VALUE IF NOT EXISTS E'c' /* after */ BEFORE $$$$;
ALTER TYPE before ADD VALUE 'last';
ALTER TYPE before RENAME VALUE '' TO 'z';
ALTER TYPE before ADD VALUE 'd' AFTER '';
ALTER TYPE before RENAME VALUE 'a' TO '';
SELECT enum_range(NULL::before);
DROP TYPE before;
