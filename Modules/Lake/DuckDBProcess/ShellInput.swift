// SPDX-License-Identifier: Apache-2.0

/// The lines that DuckDB's shell reads.
enum ShellInput {
    /// Unlike `/dev/stdout`, this cannot be removed, as DuckDB removes the target of a COPY that fails.
    private static let standardOutput = "/proc/self/fd/1"

    /// The first lines for each process.
    ///
    /// - Parameter readable: Files, and folders with a slash at their end.
    static func settings(readable: [String], writesFile: Bool = false, memoryBytes: Int, threadCount: Int)
        throws(DuckDBFault) -> String
    {
        let list = { (paths: [String]) in "[\(paths.map(SQL.literal).joined(separator: ","))]" }
        // A run that writes a file streams the left side of each join, whatever DuckDB estimates.
        let optimizers = writesFile ? "join_order,build_side_probe_side,common_subplan" : ""
        let settings = [
            "disabled_optimizers='\(optimizers)'",
            "errors_as_json=true", "autoinstall_known_extensions=false", "autoload_known_extensions=false",
            "allow_persistent_secrets=false", "enable_logging=false", "temp_directory=''", "TimeZone='UTC'",
            "enable_external_file_cache=false", "threads=\(threadCount)", "memory_limit='\(memoryBytes / 5 * 4)B'",
            "preserve_insertion_order=\(!writesFile)",
            "allowed_paths=\(list(readable.filter { !$0.hasSuffix("/") } + [standardOutput]))",
            "allowed_directories=\(list(readable.filter { $0.hasSuffix("/") }))", "enable_external_access=false",
            "allowed_configs=['disabled_optimizers','TimeZone']",
        ]
        // This locks the settings, and switches off the shell's own commands for files and programs.
        return try lines(settings.map { "SET " + $0 }) + ".safe_mode\n"
    }

    /// A line for each statement.
    static func lines(_ statements: [String]) throws(DuckDBFault) -> String {
        // The shell takes a line that begins with a dot as a command, so no name or path may start a line of its own.
        guard !statements.contains(where: SQL.hasControlCharacter) else {
            throw .failed("a name or path has a control character")
        }
        return statements.map { $0 + ";\n" }.joined()
    }

    /// The shell runs the statements of one line up to the first that fails.
    static func line(_ statements: [String]) throws(DuckDBFault) -> String {
        try lines([statements.joined(separator: ";")])
    }

    /// A statement that prints any number of lines, in their order.
    ///
    /// The shell would keep all that it prints for a SELECT in memory, and a parallel COPY would keep the rows of
    /// further threads until it is their turn. `range` does not number its batches, so COPY leaves the query's last
    /// step to one thread. Aggregates, sorts and the tables of joins still use all threads.
    static func streaming(_ lines: String) -> String {
        "COPY (FROM (\(lines)) UNION ALL SELECT NULL FROM range(0)) TO '\(standardOutput)' "
            + "(FORMAT csv,HEADER false,QUOTE '',ESCAPE '',USE_TMP_FILE false)"
    }
}
