# postgraphile.sh: PostGraphile reads the catalogs, and answers mutations and queries.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(postgraphile@4.14.1)

prepare() {
    psql -c "CREATE TABLE authors (id serial PRIMARY KEY, name text UNIQUE);
        CREATE TABLE books (id serial PRIMARY KEY, author_id int REFERENCES authors, tags text[]);
        CREATE FUNCTION authors_shout(a authors) RETURNS text STABLE LANGUAGE sql AS 'SELECT upper(a.name)'"
}

serve() { postgraphile --connection "$DATABASE_URL" --host 127.0.0.1 --port "$HTTP_PORT" --disable-graphiql; }

graphql() { post /graphql "{\"query\": \"${1//\"/\\\"}\"}"; }

work() {
    shows "R$ROUND" graphql "mutation { createAuthor(input: {author: {name: \"r$ROUND\"}}) { author { shout } } }"
    shows '"totalCount":0' graphql "{ authorByName(name: \"r$ROUND\") { booksByAuthorId(first: 2) { totalCount nodes { tags } } } }"
}
