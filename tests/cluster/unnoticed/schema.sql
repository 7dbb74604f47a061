-- The tables of unnoticed.sh. An entry's trigger counts it for its owner.
CREATE TABLE entry (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, owner text NOT NULL, token uuid DEFAULT gen_random_uuid(),
                    at timestamptz DEFAULT now());
CREATE INDEX ON entry (owner);
CREATE TABLE tally (owner text PRIMARY KEY, n int NOT NULL);
CREATE FUNCTION count_entry() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO tally VALUES (NEW.owner, 1) ON CONFLICT (owner) DO UPDATE SET n = tally.n + 1;
    RETURN NULL;
END $$;
CREATE TRIGGER count_entry AFTER INSERT ON entry FOR EACH ROW EXECUTE FUNCTION count_entry();
CREATE ROLE tenant;
GRANT ALL ON entry, entry_id_seq, tally TO tenant;
ALTER TABLE entry ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON entry TO tenant USING (owner = current_setting('app.owner'));

CREATE TABLE counter (name text PRIMARY KEY, n int NOT NULL);
INSERT INTO counter VALUES ('read', 0), ('blind', 0), ('locked', 0), ('held', 0);

-- One doctor is always on call. The client never sees what the check has read.
CREATE TABLE doctor (id int PRIMARY KEY, is_on bool NOT NULL);
INSERT INTO doctor VALUES (0, true), (1, true);
CREATE FUNCTION change_duty(me int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    on_call int := (SELECT count(*) FROM doctor WHERE is_on);
BEGIN
    ASSERT on_call > 0, 'write skew';
    UPDATE doctor SET is_on = NOT is_on WHERE id = me AND (on_call = 2 OR NOT is_on);
END $$;
