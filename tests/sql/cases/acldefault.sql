-- acldefault() of each kind of object.
SELECT kind, acldefault(kind::"char", 10) FROM string_to_table('FLSTcdflnprst', NULL) kind ORDER BY kind;
SELECT acldefault('r', 7), acldefault(NULL, 10);
-- aclexplode() does not merge the items of one role.
SELECT count(*) FROM aclexplode(acldefault('r', 10) || acldefault('s', 10));
