// SPDX-License-Identifier: Apache-2.0

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;

/** Runs scripts on an embedded Flink, as its SQL client would. The package from PyPI lacks that client's gateway. */
public class FlinkRunner {
    private static final Pattern SETTING = Pattern.compile("SET '(.+)' = '(.*)'");

    public static void main(String[] files) throws Exception {
        TableEnvironment flink = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
        for (String file : files) {
            for (String part : Files.readString(Path.of(file)).replaceAll("(?m)^--.*$", "").split(";\n")) {
                Matcher setting = SETTING.matcher(part.strip());
                if (setting.matches()) {
                    flink.getConfig().set(setting.group(1), setting.group(2));
                } else if (part.strip().startsWith("DESCRIBE ")) {
                    flink.from(part.strip().substring("DESCRIBE ".length())).getResolvedSchema().getColumns()
                        .forEach(column -> System.out.println("column `" + column.getName() + "` " + column.getDataType()));
                } else {
                    flink.executeSql(part).await();
                }
            }
        }
    }
}
