// The JDBC clients of trial.py, which describes their input and output.
import java.io.*;
import java.sql.*;
import java.util.*;

public class Writers {
    static final String ADD = "INSERT INTO entry (owner) VALUES (?)";
    static volatile boolean stops;

    static List<String> step(Connection db, String kind, String owner, int count) throws SQLException {
        List<String> told = new ArrayList<>();
        boolean isAuto = kind.equals("auto");
        try (PreparedStatement add = isAuto ? db.prepareStatement(ADD) : db.prepareStatement(ADD, new String[] {"id", "token"})) {
            for (int i = 0; i < 3; i++) {
                add.setString(1, owner);
                add.addBatch();
            }
            add.executeBatch();
            if (isAuto) return List.of("-", "-", "-");
            for (ResultSet keys = add.getGeneratedKeys(); keys.next();) told.add(keys.getString(1) + "/" + keys.getString(2));
        }
        try (PreparedStatement read = db.prepareStatement("SELECT id FROM entry WHERE owner = ? ORDER BY id DESC LIMIT 5")) {
            read.setString(1, owner);
            read.setFetchSize(2);
            int seen = 0;
            for (ResultSet rows = read.executeQuery(); rows.next();) seen++;
            if (seen != Math.min(5, count + 3)) throw new SQLException(seen + " rows");
        }
        db.commit();
        return told;
    }

    static void work(String kind, String owner, String port) {
        String options = kind.equals("autosave") ? "&autosave=always&cleanupSavepoints=true" : "";
        try (Connection db = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres" + options)) {
            db.setAutoCommit(kind.equals("auto"));
            for (int count = 0; !stops;) {
                try {
                    System.out.println("ok " + owner + " " + String.join(" ", step(db, kind, owner, count)));
                    count += 3;
                } catch (SQLException e) { // a loss between BEGIN and the first savepoint is not hidden
                    if (options.isEmpty() || !"40001".equals(e.getSQLState())) throw e;
                    db.rollback();
                    System.out.println("conflict " + owner);
                }
            }
        } catch (SQLException e) {
            System.out.println("error " + owner + " " + e.getSQLState() + " " + e.getMessage().replace('\n', ' '));
        }
        System.out.println("end " + owner);
    }

    public static void main(String[] arguments) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null;) {
            String[] words = line.split(" ");
            stops = words.length == 1;
            if (!stops) new Thread(() -> work(words[0], words[1], words[2])).start();
        }
        System.exit(0);
    }
}
