# jdbc.sh: The JDBC driver runs batches, savepoints, calls, cursors, COPY, SERIALIZABLE and its metadata queries.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(default-jdk-headless libpostgresql-jdbc-java)
export CLASSPATH=/usr/share/java/postgresql.jar:.

prepare() {
    psql -c "CREATE TABLE books (id serial PRIMARY KEY, title text);
        CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql AS 'SELECT 2 * n'"
    cat >Round.java <<'END'
import java.sql.*;

class Round {
    public static void main(String[] url) throws Exception {
        Connection db = DriverManager.getConnection(url[0]);
        DatabaseMetaData about = db.getMetaData();
        assert about.getSQLKeywords().contains("vacuum") && about.getTypeInfo().next();
        assert about.getColumns(null, "public", "books", "title").next() && about.getPrimaryKeys(null, null, "books").next();
        assert about.getIndexInfo(null, null, "books", true, true).next() && about.getFunctions(null, null, "twice").next();
        CallableStatement call = db.prepareCall("{? = call twice(?)}");
        call.registerOutParameter(1, Types.INTEGER);
        call.setInt(2, 21);
        call.execute();
        assert call.getInt(1) == 42;
        db.setAutoCommit(false);
        db.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        db.createStatement().execute("DELETE FROM books");
        PreparedStatement insert = db.prepareStatement("INSERT INTO books (title) VALUES (?)", Statement.RETURN_GENERATED_KEYS);
        for (int i = 0; i < 20; i++) {
            insert.setString(1, "title " + i);
            insert.addBatch();
        }
        insert.executeBatch();
        assert insert.getGeneratedKeys().next();
        Savepoint full = db.setSavepoint();
        db.createStatement().execute("DELETE FROM books");
        db.rollback(full);
        db.unwrap(org.postgresql.PGConnection.class).getCopyAPI().copyIn("COPY books (title) FROM STDIN", new java.io.StringReader("last\n"));
        db.commit();
        Statement select = db.createStatement();
        select.setFetchSize(4);
        int count = 0;
        for (ResultSet rows = select.executeQuery("TABLE books"); rows.next();) count++;
        assert count == 21;
        db.commit();
    }
}
END
    javac Round.java
}

work() { java -ea Round "jdbc:postgresql://$PGHOST:$PGPORT/$PGDATABASE?user=$PGUSER&password=$PGPASSWORD"; }
