-- LIKE on bytea goes by bytes, also in the keys of an index.
CREATE TABLE blobs (b bytea);
CREATE INDEX ON blobs ((b LIKE '_a'));
INSERT INTO blobs VALUES ('\xc3a9'), ('\xc361'), ('\x00f0f061ff'), ('\xf0'), ('');
SELECT b, p, b LIKE p AS is_like, b NOT LIKE p AS is_not
FROM blobs, unnest('{_,__,_a,%_a%,\\000%\\360a%,%\\251,%\\360%a%}'::bytea[]) p ORDER BY 1, 2;
SET enable_seqscan = off;
SELECT b FROM blobs WHERE (b LIKE '_a') = true;
RESET enable_seqscan;
DROP TABLE blobs;
