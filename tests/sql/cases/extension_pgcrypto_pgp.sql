-- OpenPGP in pgcrypto. GnuPG has made the keys, which protect nothing, and a message for each.
CREATE EXTENSION pgcrypto;
CREATE TABLE pair (name text, public bytea, secret bytea, message bytea);
\set ECHO none
INSERT INTO pair VALUES ('rsa', decode(
'mI0EazeS0AEEANZfxCf0lTn0fu6TXTSF4NJbgQxujwZE+cbPZ9sKHqXtpTJMWvr3Vd74m3il08g2wR1/o8knC0LgQI4lXubM2X2iUj8a+AitovyPNtgzeN5U
cY4Bnxh8tXTl4NyRlN2EHSgsubiRUQZ6pizJQjMJIdJt/XCTYqrFwboGkmdQP8J3ABEBAAG0B3JzYXRlc3SIzgQTAQoAOBYhBAkp+knpbjEqd/gyWSuVaYYh
Xjq8BQJrN5LQAhsvBQsJCAcCBhUKCQgLAgQWAgMBAh4BAheAAAoJECuVaYYhXjq8UKYEAJiXAuhyudGXHK7VwiXvSoWMoz/H0WhhbTl9n3Au0CepmdFrc4Yt
6n5e9n/NiG+kHtyB05v4fBElTi7arDlH2BX2/CgmO3rY17VIsa2HyKhguc4O74pXfEffjxz9ijy+QuFLzchKUPZqvxC6jqgOUdPfMrGYyOukkUF9N9W324UE
uI0EazeS0AEEAMI/2uFWPvxtyS3dPctuU5JeHvuZQSO4LDeKk6tVmRijQkiPOSTuvLPSgF6VUIaKT7OIfMkvS/jvn0Ky2vur/Z/UNvrfvY92yEcmBIpAvu8y
eVL+0QUuqeIIgRIFjKAkTm4gMz1/HAX6NhI7iYQvl4ICMwExzuh1IYQbMXUtZZk9ABEBAAGJAWsEGAEKACAWIQQJKfpJ6W4xKnf4MlkrlWmGIV46vAUCazeS
0AIbLgC/CRArlWmGIV46vLQgBBkBCgAdFiEExYPUuz+ZYO5TfW0Xpz/mKtcRueoFAms3ktAACgkQpz/mKtcRueoE/AP9H/pCmFwAlk8GfWA4UHRHU7KTAZt/
1S3GjkLEczX2DdeNBOP93MpoOdV+fP7lHuoWKT7qN2cWoCorPdhvtU0nomwn6Hyq5rj1hRXidDkz+cY6HL2a1NCzWkGUZ3B9tQOB5DQA7J6TzoEyjKDYbVs1
hyEUFXQjgcraKRkOTJwWPOeXMgQAz7iONNc5y7sMaVsd4JYg/4TDX1KL/HTPmMQ4dam2nJoK8x8DlGyCAmGIFFd1+TofGzR/VHVi17QiiZoWYkXdW0sDpNrd
U4O0tIHAfeuaua21AhFk50+rBMGyQyZg1jKbTJiOneyLJmHRjkIfLcRB2srNzxRlf5qCxPPIEKI/Rsc=', 'base64'), decode(
'lQIGBGs3ktABBADWX8Qn9JU59H7uk100heDSW4EMbo8GRPnGz2fbCh6l7aUyTFr691Xe+Jt4pdPINsEdf6PJJwtC4ECOJV7mzNl9olI/GvgIraL8jzbYM3je
VHGOAZ8YfLV05eDckZTdhB0oLLm4kVEGeqYsyUIzCSHSbf1wk2KqxcG6BpJnUD/CdwARAQAB/gcDAlgj1HoEvXlaYFsJXAxx4hZqilAU/bkSdBHXB/FBRRzE
x4cFkBDwJD+ipM/kwui3x9VFmVozXNPNxphZwjULUifkQaIwdgVQESfPBoCeyVtlNIJbLrmhpQYdeHPgDDbD34CF+EVka88x8aA/7JL3QCVlZ5nrpd7C0idn
qy11rRh0t9d+/xj3lc3owR/hZ6VkUPloc+KJDxL2xcQKLE66eeCf2mE+D++M6W4Ufc0qu6su52e3jjEv54p0+3Xq/1jJOLMhAS5udepBPuhJicoxhp4oGkDm
QAKNyhG3Qxt2AVNpRCeZvn2+3/4e1FPlmuV+ngQIhh3uzV97LpEokgUsZqRevu29SjzknZA21gZIbthrM2mzVeGUuv8hX37zh3Rx9Mry9cvuXlXV3f3EYfSw
ILuw0vT2CCSgrdpuo2Q9i/EZwwEqhSxT5lwqHxEpVcsrcbNnloB1K9iu33OHsSxA10v49XJZIFxusVCyaYPzARostnoXsje0B3JzYXRlc3SIzgQTAQoAOBYh
BAkp+knpbjEqd/gyWSuVaYYhXjq8BQJrN5LQAhsvBQsJCAcCBhUKCQgLAgQWAgMBAh4BAheAAAoJECuVaYYhXjq8UKYEAJiXAuhyudGXHK7VwiXvSoWMoz/H
0WhhbTl9n3Au0CepmdFrc4Yt6n5e9n/NiG+kHtyB05v4fBElTi7arDlH2BX2/CgmO3rY17VIsa2HyKhguc4O74pXfEffjxz9ijy+QuFLzchKUPZqvxC6jqgO
UdPfMrGYyOukkUF9N9W324UEnQIFBGs3ktABBADCP9rhVj78bckt3T3LblOSXh77mUEjuCw3ipOrVZkYo0JIjzkk7ryz0oBelVCGik+ziHzJL0v4759Cstr7
q/2f1Db6372PdshHJgSKQL7vMnlS/tEFLqniCIESBYygJE5uIDM9fxwF+jYSO4mEL5eCAjMBMc7odSGEGzF1LWWZPQARAQAB/gcDAuBa0A/MDGdwYJz7E1om
2Awo4VAXKCOOilMCnL2be8wj8D2MowVYTARvs/BZgReOVVCh62Tn5VCd0G3VqMHjhrCwF96E6TllX2gKbMcPs33xC0s1jaBY5SGamImVxJlLPP44boZsLRy7
UST5CkyFPpm7EjCPCUxqqaVDkCBg4BmB5D6zVSyiyxyYMQQpBD54YssCNWHH9jSvzwpl56IKrtglv5ApihtIBYjuJzYdTNW8oFb+BUcnZEHujl1IuNQoz17J
1j0oF4MRRo108SVXEEReoA3grGw8GM+ZCmbM5in0tpjWYAJAd9sqK42EjqPmhaqrCDM35c8bPXv/5hoVeJZnTUiYMxBjSvAYlJIsbLDHMiiW67kRD5GLu64a
R021frhmfkPnzFe1CCOrGcL/1oad6I5OUl+eVorPniLqVOWH4u34wnsKIxN+1jWURq0RPCxI9Scu1yl3CXxKZ+EH543F3oGSssgw7vlR25XJyDejNpEQf4kB
awQYAQoAIBYhBAkp+knpbjEqd/gyWSuVaYYhXjq8BQJrN5LQAhsuAL8JECuVaYYhXjq8tCAEGQEKAB0WIQTFg9S7P5lg7lN9bRenP+Yq1xG56gUCazeS0AAK
CRCnP+Yq1xG56gT8A/0f+kKYXACWTwZ9YDhQdEdTspMBm3/VLcaOQsRzNfYN140E4/3cymg51X58/uUe6hYpPuo3ZxagKis92G+1TSeibCfofKrmuPWFFeJ0
OTP5xjocvZrU0LNaQZRncH21A4HkNADsnpPOgTKMoNhtWzWHIRQVdCOBytopGQ5MnBY855cyBADPuI401znLuwxpWx3gliD/hMNfUov8dM+YxDh1qbacmgrz
HwOUbIICYYgUV3X5Oh8bNH9UdWLXtCKJmhZiRd1bSwOk2t1Tg7S0gcB965q5rbUCEWTnT6sEwbJDJmDWMptMmI6d7IsmYdGOQh8txEHays3PFGV/moLE88gQ
oj9Gxw==', 'base64'), decode(
'hIwDpz/mKtcRueoBA/4iIZRHer0ZVUrDC1Via2tUPQlcKIOShU0Mn6dJ8Tbu0QOBJlYfgaI/jtf+ai9vCHVYA0L0E9zExIGYdsXkvxr2xDDu37Xthdw9udsP
XpryqJsOEG2sh6k1cN59rAZTnQbb+hnvo4IEia2LRcI9DJzAWifTZtU/m+38AOf1Ero+9NJDARMu1PElnRgMQJQL9dZHVU+zWWdu0iFCk+rHckIq0J/A51fX
RMLHXXKud90lpd8P4rKj7/LkHwAp6XXBC0hTemFTgw==', 'base64'));
INSERT INTO pair VALUES ('elg', decode(
'mQGiBGs3ktERBAC/iAbdmpGe8CTT8gnue9SmXh/R+oFL8PKiHxDmhUXAWDfY8rXq5R8/Nyyn3dv13h0/RK/fQ3SnGbqIouiD2c8gsZaQSFMOcLupep3SxCoh
6UdccTNowa1mkbst6iuuQ+9pn6jQmjHlZ7GGPZdi8rbG6B00N9uWXHXtHJGVzffqrwCgpA4PRmHW1C4+D1pzJLcky7+cwlsD/jS/jkLukmyQv7WUJevvzj2b
/KJhIC3elNnWo+b75Pw1FLOvlI1rrxk6DIWqX9SHWoqcgjsT6QZEDywB0YtdOM6Oaf63b1OE9HNlhbvRW4/NPlrTTgQ5KaS0o/bQrp4J1RBtMM4XHyQCD1of
DtBD2Fn41ivC+S5PRjUpnn+29VW8A/46VejiWqykiiotgmgnhzCMTp7MNSEgdeCtLWGGcYtFniXpM5KfCHIAU93BMESWnPECjLvqG15K6tWonWkATKSZcrbv
3Lp3pTYupELM4tItx7sp2bC+CWAlWrTcKFj8tJ+F/NpshVgytpZs2X9qoCFAo5MNb2C+UzpOwJgb1VKHArQHZWxndGVzdIh4BBMRAgA4FiEExWkKln8lyzKn
4T7Ou544zi0U6f8FAms3ktECGyMFCwkIBwIGFQoJCAsCBBYCAwECHgECF4AACgkQu544zi0U6f/ZggCfd/Z4Y7aERbEu42eHU0dMNyWHPa8AoJEyRPofduQ5
vaQQ+JNZzghCbmYBuQENBGs3ktEQBADcWjKOAW2HydPlTwCRfDnRDTEEGDwmweWOcef4r5kEP5NKX31yNaUeor1P28eAmYcEcmy1SYdRUcOguVde/qhldeZx
pMpr/LbShEKvAXPUFXIkhiSo21sPJUP5kXiIpFxgDW29fVfH8ca2iMDaEJEshDxhn5eh56yKjbUd5xt1NwADBQQA0Ij99k2zjrOO4ka4xxnwYWopOfn4uG75
37lNxzawwURQspr3K/JKaZsAQwqpTuQVCncDW2D8l8MdlsemXV+mACTz4BwHdF5NkVmBG1Qqrx8YC71ceDmkaqS6ac9kV1OlsDG1RHcYQkDKtgUHXM4EiwuP
AQo1lu4MkJsGlJyJBhyIYAQYEQIAIBYhBMVpCpZ/Jcsyp+E+zrueOM4tFOn/BQJrN5LRAhsMAAoJELueOM4tFOn/aMcAnRvsdcq8CbPiP5SZEmrbxCs63uMH
AJ9mu1DzY0M+hhVwn48jfvpH138Lyw==', 'base64'), decode(
'lQG7BGs3ktERBAC/iAbdmpGe8CTT8gnue9SmXh/R+oFL8PKiHxDmhUXAWDfY8rXq5R8/Nyyn3dv13h0/RK/fQ3SnGbqIouiD2c8gsZaQSFMOcLupep3SxCoh
6UdccTNowa1mkbst6iuuQ+9pn6jQmjHlZ7GGPZdi8rbG6B00N9uWXHXtHJGVzffqrwCgpA4PRmHW1C4+D1pzJLcky7+cwlsD/jS/jkLukmyQv7WUJevvzj2b
/KJhIC3elNnWo+b75Pw1FLOvlI1rrxk6DIWqX9SHWoqcgjsT6QZEDywB0YtdOM6Oaf63b1OE9HNlhbvRW4/NPlrTTgQ5KaS0o/bQrp4J1RBtMM4XHyQCD1of
DtBD2Fn41ivC+S5PRjUpnn+29VW8A/46VejiWqykiiotgmgnhzCMTp7MNSEgdeCtLWGGcYtFniXpM5KfCHIAU93BMESWnPECjLvqG15K6tWonWkATKSZcrbv
3Lp3pTYupELM4tItx7sp2bC+CWAlWrTcKFj8tJ+F/NpshVgytpZs2X9qoCFAo5MNb2C+UzpOwJgb1VKHAgAAnjNfX4Yq6Holfor/MfJJHsYIhg4BCLq0B2Vs
Z3Rlc3SIeAQTEQIAOBYhBMVpCpZ/Jcsyp+E+zrueOM4tFOn/BQJrN5LRAhsjBQsJCAcCBhUKCQgLAgQWAgMBAh4BAheAAAoJELueOM4tFOn/2YIAn3f2eGO2
hEWxLuNnh1NHTDclhz2vAKCRMkT6H3bkOb2kEPiTWc4IQm5mAZ0BMgRrN5LREAQA3FoyjgFth8nT5U8AkXw50Q0xBBg8JsHljnHn+K+ZBD+TSl99cjWlHqK9
T9vHgJmHBHJstUmHUVHDoLlXXv6oZXXmcaTKa/y20oRCrwFz1BVyJIYkqNtbDyVD+ZF4iKRcYA1tvX1Xx/HGtojA2hCRLIQ8YZ+Xoeesio21HecbdTcAAwUE
ANCI/fZNs46zjuJGuMcZ8GFqKTn5+Lhu+d+5Tcc2sMFEULKa9yvySmmbAEMKqU7kFQp3A1tg/JfDHZbHpl1fpgAk8+AcB3ReTZFZgRtUKq8fGAu9XHg5pGqk
umnPZFdTpbAxtUR3GEJAyrYFB1zOBIsLjwEKNZbuDJCbBpSciQYcAAD6A0LTYJU0b+R++e96XXcfRuMW6nV8GoPxxjK+umjr2KoSTohgBBgRAgAgFiEExWkK
ln8lyzKn4T7Ou544zi0U6f8FAms3ktECGwwACgkQu544zi0U6f9oxwCdG+x1yrwJs+I/lJkSatvEKzre4wcAn2a7UPNjQz6GFXCfjyN++kfXfwvL', 'base64'), decode(
'hQEOA2+ETJ4m7HaVEAP8CMbGR24U3C4bM+zppyAouBfl4nlXZAgi96Wuzk+832ICJcJUAL+CZNjl+y8QXIRhYPSjimvdvpQIED+xglW/FE5Ltwaau27eW2vq
xHX6dcBiEnkcSgOBHm3D3pE24wPP7T4f0Fnn25ozZsFKHtrlwHuGS5VoqzfpDCxoh6LHF7AEAIhMmMJqjMlXlrS6gaCu0eWciXaA9ekndGhK3DgemLQ8PAI4
pm2fhd3s447i9Y1AudfcjMd4mioixjqj+5qOF5OMph5TAsYxj+ACsYmgMNPGaBvTpY4e3WIUtkAO+sGGoNo/lWazpw4pbnUCnbGPgeY3ywa2R70FV/X8ASQ0
zL4s0kMBuFGYQw9mo1halqnmPmXabgdwD8CTSe/Peh+21j3OyomKsgLE2Mxm0wNi/gRJGSUT5xC08F05gR3hUvWrtu/j8DNz', 'base64'));
\set ECHO all
SELECT name, pgp_pub_decrypt(message, secret, 'sesame'), pgp_key_id(public), pgp_key_id(secret), pgp_key_id(message) FROM pair ORDER BY 1;
SELECT name, pgp_pub_decrypt(pgp_pub_encrypt('grüß', public), secret, 'sesame'),
       pgp_pub_decrypt_bytea(pgp_pub_encrypt_bytea('\x00ff', public, 'cipher-algo=aes256'), secret, 'sesame', '') FROM pair ORDER BY 1;
SELECT pgp_pub_decrypt(message, secret) FROM pair WHERE name = 'rsa';
SELECT pgp_pub_decrypt(message, secret, 'wrong') FROM pair WHERE name = 'rsa';
SELECT pgp_pub_decrypt(a.message, b.secret) FROM pair a, pair b WHERE a.name = 'rsa' AND b.name = 'elg';
SELECT pgp_pub_decrypt(message, public) FROM pair;
SELECT pgp_pub_encrypt('a', secret) FROM pair;
SELECT pgp_pub_encrypt('a', public || public) FROM pair;
SELECT pgp_pub_encrypt('a', message) FROM pair;
SELECT pgp_pub_encrypt('a', '');
-- Passwords. PostgreSQL has made these messages.
SELECT pgp_sym_decrypt(m, 'key') FROM unnest(ARRAY[
    'c30d04070302022edc30c4cf20e16ad24501b0cea07d8d2b50bdf4f723f6c1d2d4085effca3fe00252a690598df9daef49b75c7d9d6a89970a0a9634328f1f8287a49caa02f68fb76ce78d34845a34c0245c6fd43fe1',
    'c31e04070302726ff155afaa306f71462074c2199265f75ede4f50ec11f91326d2450198eeed95364b4581fa794691e2dcdde3c2fbf37e9b2eb86e1888227cc25d0114497fcff5081bd18c2e3919a95d13a7a3f6693ae3bbbc64486f07ca4ef4e349aab1180af5',
    'c30d04070302339b4d71aa9555a860c93146fa0da4ae7fb30cddb7e6c24eb2693e255294506f92a243a32e228db74f856cf78c51006a33bdda97cee184cf83cbbe11',
    'c30d04070302afe8cdb83d2fc27f78d24f0170715548fc7861384ab0651178110b7cd38fdb96a7e89c2430d034c645eca4b42b8a543b85e3fcc73e98c127f57082bcf25d16dba8f390b8490390de96913fc95ee270b9fe814aeb64221063a13c',
    'c30d040703029b4ac124663e41f069d255016f200823cfefd5aec1a6e6b859443a56da9320c833c63bebc4bdb17852eb990b7335116e4eb806b32758a4f9f3a89a11295671beabb1fbf1b95c14bc076c6760c24d288dc3ee7c77113c3eb11063e1bbdd8d0c7b',
    'c30d04020302be2167349cfc2ece64d2430186efd75b41006ef8e09d171fcf53c669941e24b0d6ec252d3666224ae050a256777c133b34a77eb4b680b8c83a6eeeb9a7d2a94a1c535562fd2302358140a4a05184',
    'c30d04090302c12072e5be5b981178d24d0145019713bc5dbe8218bb999bbaab7c6d649da8db3b553b3e06948daab36a8c5e52f259b0322f10cabac7282d18034de25cc93426c30d34fd9f67144b2552b235096f0a4875557485c67da22d',
    'c30404070002d24501f5fcb1a956a0ae895a9c456c3c502f7e97ae151c7fe677bc4a12a1eb80de45ada160d5634f0aec913c4558294ff6c0a7fce39245f567e7dea5172b46cdbbc77a4d289281']) hex, decode(hex, 'hex') m;
SELECT options, bool_and(pgp_sym_decrypt(pgp_sym_encrypt(content, 'key', options), 'key', options) = content), length(pgp_sym_encrypt('abc', 'key', options || 'compress-algo=0'))
FROM unnest(ARRAY['', 'cipher-algo=3des,', 'Cipher-Algo = AES192, sess-key=1, s2k-cipher-algo=aes256,', 'disable-mdc=1,', 'compress-algo=1,', 'compress-algo=2, compress-level=9,',
                  's2k-mode=0,', 's2k-mode=1, s2k-digest-algo=md5, cipher-algo=aes256,', 's2k-count=1024,', 'convert-crlf=1, unicode-mode=1,']) options,
     unnest(ARRAY['', E'ä\nb\r\n', repeat('x', 200), repeat('long ', 40000)]) content
GROUP BY options ORDER BY options COLLATE "C";
SELECT pgp_sym_decrypt_bytea(pgp_sym_encrypt(E'a\nb', 'key', 'convert-crlf=1'), 'key'), pgp_key_id(pgp_sym_encrypt('a', 'key')), pgp_sym_encrypt('a', 'key') = pgp_sym_encrypt('a', 'key');
SELECT pgp_sym_decrypt(pgp_sym_encrypt('a', 'key'), 'other');
SELECT pgp_sym_decrypt(pgp_sym_encrypt_bytea('a', 'key'), 'key');
SELECT pgp_sym_encrypt('a', '');
SELECT pgp_sym_encrypt('a', 'key', 'sess-key');
SELECT pgp_sym_encrypt('a', 'key', 's2k-count=10');
SELECT pgp_sym_encrypt('a', 'key', 'cipher-algo=none');
SELECT pgp_sym_encrypt('a', 'key', 'compress-algo=3');
-- No changed byte and no cut goes unnoticed.
CREATE FUNCTION opens(message bytea) RETURNS bool LANGUAGE plpgsql AS $$
BEGIN
    RETURN pgp_sym_decrypt(message, 'key') IS NOT NULL;
EXCEPTION WHEN OTHERS THEN
    RETURN false;
END $$;
SELECT count(*) FILTER (WHERE opens(set_byte(m, i, get_byte(m, i) # 16))) AS changed, count(*) FILTER (WHERE opens(substr(m, 1, i))) AS cut, bool_and(opens(m))
FROM pgp_sym_encrypt('some text', 'key', 's2k-mode=1') m, generate_series(0, length(m) - 1) i;
-- Armor.
SELECT armor(''), armor(repeat('z', 57)::bytea), armor(repeat('z', 58)::bytea, '{Version,Comment}', '{1,"a: b"}');
SELECT dearmor(E'before\n' || replace(armor('data', '{a}', '{b}'), E'\n', E'\r\n') || 'after'), dearmor(armor(''));
SELECT * FROM pgp_armor_headers(armor('data', '{Version,Comment}', '{1,"a: b"}'));
SELECT dearmor(replace(armor('data'), 'ZGF0', 'ZGF1'));
SELECT dearmor('data');
SELECT armor('', '{a,b}', '{1}');
SELECT armor('', '{a}', '{NULL}');
SELECT armor('', '{"a: b"}', '{1}');
SELECT armor('', '{a}', ARRAY[E'1\n']);
DROP FUNCTION opens;
DROP TABLE pair;
DROP EXTENSION pgcrypto;
