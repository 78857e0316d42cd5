// SPDX-License-Identifier: Apache-2.0

import java.sql.*;
import java.time.OffsetDateTime;
import java.util.*;

/** Prints what pgJDBC gets from Myelin, for test_sql_tools.py. Arguments: URL, user, password, namespace. */
public class JdbcClient {
    public static void main(String[] arguments) throws Exception {
        String shop = arguments[3];
        try (Connection connection = DriverManager.getConnection(arguments[0], arguments[1], arguments[2])) {
            DatabaseMetaData catalog = connection.getMetaData();
            print("schemas", catalog.getSchemas(), "TABLE_SCHEM");
            print("tables", catalog.getTables(null, shop, "%", new String[] {"TABLE"}), "TABLE_NAME");
            print("columns", catalog.getColumns(null, shop, "orders", "%"), "COLUMN_NAME", "TYPE_NAME");
            print("escaped", catalog.getColumns(null, shop, "orders", "\\_offset"), "COLUMN_NAME");
            print("keys", catalog.getPrimaryKeys(null, shop, "orders"), "COLUMN_NAME");
            print("keys", catalog.getImportedKeys(null, shop, "orders"), "FKCOLUMN_NAME");
            print("keys", catalog.getIndexInfo(null, shop, "orders", false, true), "COLUMN_NAME");
            print("types", catalog.getTypeInfo(), "TYPE_NAME");
            catalog.getSQLKeywords();

            // From its sixth run on, the driver asks for binary values.
            PreparedStatement read = connection.prepareStatement(
                "SELECT COLUMNS('^[a-z]') FROM " + shop + ".orders WHERE id = ? AND store = ? AND day = ?");
            for (int run = 0; run < 7; run++) {
                read.setLong(1, Long.MAX_VALUE);
                read.setString(2, "Zürich's \\_ 🙂");
                read.setDate(3, java.sql.Date.valueOf("2027-01-05"));
                ResultSet row = read.executeQuery();
                row.next();
                List<Object> values = new ArrayList<>();
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) values.add(value(row, column));
                System.out.println("row\t" + values);
            }
            Statement statement = connection.createStatement();
            print("day", statement.executeQuery("SELECT paid::date::text AS day FROM " + shop + ".orders WHERE id > 0"), "day");

            connection.setAutoCommit(false);
            statement.setFetchSize(1000);
            ResultSet numbers = statement.executeQuery("SELECT range FROM " + shop + ".orders, range(25000)");
            long sum = 0;
            while (numbers.next()) sum += numbers.getLong(1);
            System.out.println("sum\t" + sum);
            connection.commit();
        }
    }

    static Object value(ResultSet row, int column) throws SQLException {
        return switch (row.getMetaData().getColumnTypeName(column)) {
            case "bytea" -> HexFormat.of().formatHex(row.getBytes(column));
            case "_text" -> Arrays.asList((Object[]) row.getArray(column).getArray());
            case "timestamptz" -> row.getObject(column, OffsetDateTime.class).toInstant();
            default -> row.getObject(column);
        };
    }

    static void print(String label, ResultSet rows, String... columns) throws SQLException {
        while (rows.next()) {
            List<String> cells = new ArrayList<>();
            for (String column : columns) cells.add(rows.getString(column));
            System.out.println(label + "\t" + String.join(" ", cells));
        }
    }
}
