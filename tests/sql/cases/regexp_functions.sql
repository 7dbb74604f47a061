-- Functions that go from match to match of a regular expression.
SELECT regexp_match('one two three', '(t\w+) (t\w+)'), regexp_match('abc', 'x'), regexp_match('abc', 'b'), regexp_match('abc', '(x)?b');
SELECT regexp_match('abc', 'b', 'g');
SELECT regexp_matches('a1b22c333', '([a-z])(\d+)', 'g');
SELECT regexp_matches('a1b22c333', '\d+');
SELECT regexp_matches('none', '\d+', 'g');
SELECT m, n FROM regexp_matches('a1b22', '\d', 'g') WITH ORDINALITY AS r(m, n);
SELECT regexp_split_to_array('one  two three', '\s+'), regexp_split_to_array('abc', ''), regexp_split_to_array('aXbX', 'x', 'i'), regexp_split_to_array('', 'x');
SELECT regexp_split_to_table('a,b,,c', ',');
SELECT regexp_split_to_table('a,b', ',', 'g');
SELECT regexp_count('123123', '\d{3}'), regexp_count('ababab', 'b', 3), regexp_count('aAa', 'a', 1, 'i'), regexp_count('äöü', '', 1);
SELECT regexp_count('a', 'a', 0);
SELECT regexp_instr('abcabc', 'c', 1, 2), regexp_instr('äbcabc', 'b(c)', 1, 1, 1), regexp_instr('abc', 'b(c)', 1, 1, 0, '', 1), regexp_instr('abc', 'x');
SELECT regexp_instr('abc', 'b', 1, 0);
SELECT regexp_substr('abcdef', 'c.'), regexp_substr('abcabd', 'ab.', 1, 2), regexp_substr('abc', '(b)(c)', 1, 1, '', 2), regexp_substr('abc', 'b', 9);
SELECT regexp_substr('abc', '(b)', 1, 1, '', -1);
SELECT regexp_like('Steven', '^ste'), regexp_like('Steven', '^ste', 'i');
SELECT regexp_like('a', 'a', 'z');
-- Earlier groups take the longest text, and classes are those of C.UTF-8.
SELECT regexp_replace('Mrs Smith', '^(Mr|Mrs)\s*(.*)$', '\2'), regexp_match('https://x.org', '^(http|https)(.*)$'), 'भारत' ~ '^\w+$';
SELECT 'x7999' ~ ('^(' || string_agg('x' || g, '|') || ')$') FROM generate_series(1, 8000) g;
SELECT regexp_match('aa{b}', '\(a\{2\}\){b}', 'b'), regexp_match('ab)', '(?e)(a|ab))'), regexp_match('aaab', '(?<=a+)(b)');
SELECT regexp_instr(repeat('a', 2000) || 'b', 'a*c|b'), length((regexp_match(repeat('ab', 1000), '^(a|ab|b)*$'))[1]);
SELECT regexp_substr('abc', 'b', 1, 1, '', 1), regexp_instr('abc', 'b', 1, 1, 0, '', 1), regexp_instr('abc', 'b', 1, 1, 0, '', 2);
