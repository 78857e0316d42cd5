// SPDX-License-Identifier: Apache-2.0
import Glibc

/// DuckDB's executable. It runs only as a confined child (docs/guides/sql.md).
public struct DuckDB: Sendable {
    public let path: String
    /// Whether it runs only under all layers of the sandbox, and not just under those that the system offers.
    let requiresSandbox: Bool

    /// Finds the executable by the setting, by `MYELIN_DUCKDB`, near this program, or on the PATH.
    public init(setting: String?, requiresSandbox: Bool = false) throws(DuckDBFault) {
        let chosen = setting ?? Self.variable("MYELIN_DUCKDB")
        let found = (chosen.map { [$0] } ?? Self.usualPlaces).lazy.compactMap(Self.resolved).first { path in
            var status = stat()
            return unsafe stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
        }
        guard let found else { throw .notInstalled(chosen) }
        path = found
        self.requiresSandbox = requiresSandbox
    }

    /// A release has it beside its programs. A checkout has it in `.build/duckdb`, one or two folders above them.
    private static var usualPlaces: [String] {
        let own = resolved("/proc/self/exe").map(folder) ?? "/usr/lib/myelin"
        let folders = (variable("PATH") ?? "").split(separator: ":").filter { $0.hasPrefix("/") }
        return ([own, own + "/../duckdb", own + "/../../duckdb"] + folders.map(String.init)).map { $0 + "/duckdb" }
    }

    private static func variable(_ name: String) -> String? {
        guard let value = unsafe getenv(name), unsafe value.pointee != 0 else { return nil }
        return unsafe String(cString: value)
    }

    /// The absolute path without links; nil if there is no such file.
    static func resolved(_ path: String) -> String? {
        guard let real = unsafe realpath(path, nil) else { return nil }
        defer { unsafe free(real) }
        return unsafe String(cString: real)
    }

    static func folder(of path: String) -> String { path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "." }
}

public enum DuckDBFault: Error, Equatable, CustomStringConvertible {
    /// With the path that was asked for, if any.
    case notInstalled(String?)
    case couldNotStart(String)
    case timedOut
    case outOfMemory
    case cancelled
    /// The query needs a file that its plan did not, because `now()` has moved on. It has not run.
    case planOutdated
    /// The spools of other queries have left no room for the result.
    case crowded
    /// The query is wrong or not allowed. The text is for its author.
    case refused(String)
    /// The text has no value of a row.
    case failed(String)

    public var description: String {
        switch self {
        case .notInstalled(let path):
            (path.map { "\($0) is not an executable file" } ?? "DuckDB is not installed")
                + ". Install DuckDB's command line program 2.0 (in a checkout: infra/local/duckdb), and put it on the "
                + "PATH or set myelin.lake.duckdb.location"
        case .couldNotStart(let cause): "DuckDB could not be started: \(cause)"
        case .timedOut: "DuckDB did not finish in time"
        case .outOfMemory: "DuckDB needed more memory than it may use"
        case .cancelled: "DuckDB was stopped"
        case .planOutdated: "the query needs other files than it did a moment ago"
        case .crowded: "results that are still being read fill the room for results (myelin.sql.cache.bytes)"
        case .refused(let cause): cause
        case .failed(let cause): "DuckDB failed: \(cause)"
        }
    }
}
