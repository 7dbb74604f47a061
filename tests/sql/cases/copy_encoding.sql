-- COPY's ENCODING option, and lines that end with CR alone.
CREATE TABLE ce (id int, name text);
\copy ce FROM PROGRAM 'printf ''1,B\344r \200\r\n''' (FORMAT csv, ENCODING 'WIN1252')
\copy ce FROM PROGRAM 'printf ''2\ta\n3\t\201\n''' (ENCODING 'WIN1252')
\copy (SELECT name FROM ce) TO PROGRAM 'od -An -tx1' (ENCODING 'LATIN9')
COPY ce TO STDOUT (ENCODING 'LATIN1');
\copy ce FROM PROGRAM 'printf ''2,"a\rb\nc"\r3,d\r4,e''' (FORMAT csv)
\copy ce FROM PROGRAM 'printf ''5\ta\134\rb\r6\tc\r\134.\r''' (FORMAT text)
\copy ce FROM PROGRAM 'printf ''7,only\r''' (FORMAT csv)
\copy ce FROM PROGRAM 'printf ''8,a\r9,b\n''' (FORMAT csv)
\copy ce FROM PROGRAM 'printf ''8\ta\r9\tb\r\n''' (FORMAT text)
COPY (SELECT * FROM ce ORDER BY id) TO STDOUT;
DROP TABLE ce;
