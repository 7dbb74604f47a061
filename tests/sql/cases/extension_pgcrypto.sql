-- The functions of pgcrypto other than those of OpenPGP.
CREATE EXTENSION pgcrypto;
SELECT proname, pg_get_function_arguments(oid), pg_get_function_result(oid), prosrc, provolatile, proisstrict FROM pg_proc WHERE probin ~ 'pgcrypto' ORDER BY oid;
SELECT name, digest('abc', name), hmac('abc', 'key', name) FROM unnest('{MD5,sha1,sha224,sha256,sha-384,sha512,sha3-256,ripemd160,NULL}'::text[]) name;
SELECT digest('', 'md5'), digest('\x00ff'::bytea, 'md5'), hmac('', '', 'md5'), hmac('\x00'::bytea, repeat('k', 200)::bytea, 'md5');
SELECT digest('a', 'none');
SELECT digest('a', 'md4');
SELECT hmac('a', 'k', 'none');

SELECT length(gen_random_bytes(1)), length(gen_random_bytes(1024)), gen_random_bytes(300) <> gen_random_bytes(300);
SELECT gen_random_bytes(0);
SELECT gen_random_bytes(1025);
SELECT gen_random_uuid() <> public.gen_random_uuid();

SELECT method, length(salt), crypt('pässword', hash) = hash AS right, crypt('other', hash) = hash AS wrong
FROM unnest('{des,xdes,md5,BF}'::text[]) method, gen_salt(method) salt, crypt('pässword', salt) hash;
SELECT left(gen_salt('bf'), 7), left(gen_salt('bf', 31), 7), left(gen_salt('xdes'), 5), left(gen_salt('xdes', 16777215), 5), left(gen_salt('md5', 1000), 3), length(gen_salt('des', 0));
SELECT gen_salt('none');
SELECT gen_salt('bf', 3);
SELECT gen_salt('xdes', 2);
SELECT gen_salt('md5', 5);
SELECT salt, crypt('', salt), crypt('pässword', salt), crypt(repeat('long', 100), salt)
FROM unnest(ARRAY['ab', 'ab and more', '!!', '*0', '$6$abc$', '$2b$04$abcdefghijklmnopqrstuu', '_J9..abcd', '_J9..a!c~ more', '$1$', '$1$abc$more', '$1$abcdefghijkl',
                  '$2a$04$abcdefghijklmnopqrstuv!!', '$2x$04$abcdefghijklmnopqrstuu']) salt;
SELECT crypt(repeat('long', 200), '$2a$04$abcdefghijklmnopqrstuu');
SELECT crypt('a', '');
SELECT crypt('a', '_J9');
SELECT crypt('a', '_....abcd');
SELECT crypt('a', '$2a$06$abc');
SELECT crypt('a', '$2a$03$abcdefghijklmnopqrstuu');
SELECT crypt('a', '$2$06$abcdefghijklmnopqrstuu');

SELECT name, size, secret, decrypt(secret, key, name), encrypt_iv('sixteen letters.', key, 'vector', name)
FROM unnest('{AES,aes-ecb,rijndael-cbc/pad:none,3des,des3-ecb/}'::text[]) name, unnest('{0,16,17,25,40}'::int[]) size,
     CAST(left(repeat('key', 20), size) AS bytea) key, encrypt('sixteen letters.', key, name) secret ORDER BY name COLLATE "C", size;
SELECT encrypt('', 'k', 'aes'), encrypt('', 'k', 'aes/pad:none'), decrypt_iv(encrypt_iv('a', 'k', 'a vector that is too long', 'aes'), 'k', 'a vector that is', 'aes');
SELECT encrypt('a', 'k', 'aes-xyz');
SELECT encrypt('a', 'k', 'aes/pad:x');
SELECT encrypt('a', 'k', 'aes/x:y');
SELECT encrypt('a', 'k', 'aes/x');
SELECT encrypt('a', 'k', 'aes/pad:none');
SELECT decrypt('', 'k', 'aes');
SELECT decrypt(encrypt('a', 'k', 'aes'), 'x', 'aes');
SELECT decrypt_iv('a', 'k', 'abc', 'aes');
DROP EXTENSION pgcrypto;
CREATE EXTENSION pgcrypto SCHEMA pg_catalog;
