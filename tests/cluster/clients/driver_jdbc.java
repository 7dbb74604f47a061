// driver_jdbc.java PORT: JDBC in a JVM outside UTC connects, upserts, and reads the metadata that tools ask for.
import java.sql.*;
import java.util.*;

class Jdbc {
    static void expect(ResultSet rows, String column, String wanted) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) values.add(rows.getString(column));
        if (!values.contains(wanted)) throw new AssertionError(column + ": no " + wanted + " in " + values);
    }

    public static void main(String[] args) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        Connection db = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + args[0] + "/postgres?user=postgres&autosave=always");
        Statement plain = db.createStatement();
        db.setAutoCommit(false);
        plain.execute("CREATE TABLE visit (id uuid PRIMARY KEY, at timestamptz, after uuid REFERENCES visit)");
        PreparedStatement upsert = db.prepareStatement("INSERT INTO visit VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET at = excluded.at");
        for (int day = 1; day <= 8; day++) { // the driver prepares on the server from the fifth time on
            upsert.setObject(1, new UUID(0, 1));
            upsert.setTimestamp(2, Timestamp.valueOf("2024-07-0" + day + " 12:00:00"));
            upsert.execute();
        }
        plain.execute("CREATE FUNCTION visits() RETURNS refcursor LANGUAGE plpgsql AS"
                      + " 'DECLARE c refcursor; BEGIN OPEN c FOR SELECT count(*) FROM visit; RETURN c; END'");
        CallableStatement visits = db.prepareCall("{? = call visits()}");
        visits.registerOutParameter(1, Types.REF_CURSOR);
        visits.execute();
        expect((ResultSet) visits.getObject(1), "count", "1");
        plain.execute("CREATE PROCEDURE halve(INOUT n int, OUT rest int) LANGUAGE sql AS 'SELECT n / 2, n % 2'");
        CallableStatement halve = db.prepareCall("CALL halve(?, NULL)");
        halve.setInt(1, 7);
        expect(halve.executeQuery(), "rest", "1");
        db.setAutoCommit(true);
        expect(plain.executeQuery("SELECT at FROM visit"), "at", "2024-07-08 12:00:00+02");
        DatabaseMetaData meta = db.getMetaData();
        expect(meta.getSchemas(), "TABLE_SCHEM", "public");
        expect(meta.getTables(null, "public", "%", null), "TABLE_NAME", "visit");
        expect(meta.getColumns(null, "public", "visit", "%"), "TYPE_NAME", "timestamptz");
        expect(meta.getPrimaryKeys(null, "public", "visit"), "COLUMN_NAME", "id");
        expect(meta.getImportedKeys(null, "public", "visit"), "FKCOLUMN_NAME", "after");
        expect(meta.getIndexInfo(null, "public", "visit", false, false), "INDEX_NAME", "visit_pkey");
        expect(meta.getTypeInfo(), "TYPE_NAME", "uuid");
        expect(meta.getFunctions(null, null, "lower"), "FUNCTION_NAME", "lower");
        db.close();
    }
}
