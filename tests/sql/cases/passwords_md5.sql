-- MD5 passwords: the stored form, and what clears it.
SET password_encryption = 'plain';
SET password_encryption = md5;
CREATE ROLE pw_made PASSWORD 'café';
RESET password_encryption;
CREATE ROLE pw_given PASSWORD 'md5e73a4b11df52a6068f8b39f90be36023';
CREATE ROLE pw_plain PASSWORD 'md5E73A4B11DF52A6068F8B39F90BE36023';
CREATE ROLE regress_passwd_empty PASSWORD 'md585939a5ce845f1a1b620742e3c659e0a';
SELECT rolname, left(rolpassword, 14) FROM pg_authid WHERE rolname ~ 'pw_|passwd' ORDER BY 1;
ALTER ROLE pw_made RENAME TO pw_renamed;
SELECT rolpassword FROM pg_authid WHERE rolname = 'pw_renamed';
DROP ROLE pw_renamed, pw_given, pw_plain, regress_passwd_empty;
