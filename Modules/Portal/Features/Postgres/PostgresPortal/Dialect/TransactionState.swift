// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// A connection's transaction block, as far as a client can tell it without writing: its status, its savepoints, and
/// the settings that it undoes.
struct TransactionState {
    private struct Settings {
        var inForce: SessionSettings
        /// Without those of SET LOCAL.
        var lasting: SessionSettings
    }

    /// pgJDBC can set one before each statement, and release none.
    private static let savepointCountMax = 10_000

    private(set) var status = TransactionStatus.idle
    private var current: Settings
    private var atBegin: SessionSettings
    private var savepoints: [(name: String, settings: Settings)] = []
    private var hasReadTopics = false

    init(_ settings: SessionSettings) {
        (current, atBegin) = (Settings(inForce: settings, lasting: settings), settings)
    }

    var settings: SessionSettings { current.inForce }

    mutating func fail() { if status == .inTransaction { status = .failed } }

    mutating func begin() {
        guard status == .idle else { return }
        (status, atBegin, hasReadTopics) = (.inTransaction, current.lasting, false)
    }

    /// - Parameter chains: Whether another block with the same isolation level follows.
    /// - Returns: Whether it has committed.
    mutating func end(commits: Bool, chains: Bool) throws(PostgresError) -> Bool {
        if chains { try requireBlock(for: "AND CHAIN") }
        let (isCommitted, level) = (commits && status != .failed, try settings.value(of: "transaction_isolation"))
        self = TransactionState(isCommitted || status == .idle ? current.lasting : atBegin)
        if chains {
            begin()
            try set([(level.name, level.value)], isLocal: true)
        }
        return isCommitted
    }

    mutating func set(_ assignments: [Command.Assignment], isLocal: Bool) throws(PostgresError) {
        // PostgreSQL would apply it to the rest of the message, so it must not pass without effect.
        if isLocal, !assignments.isEmpty { try requireBlock(for: "SET LOCAL") }
        var changed = current
        for (name, value) in assignments {
            try changed.inForce.set(name, to: value)
            if !isLocal, name != "transaction_isolation" { try changed.lasting.set(name, to: value) }
        }
        if status == .idle { changed.inForce = changed.lasting }
        current = changed
    }

    mutating func resetAll() {
        current.inForce.resetAll()
        current.lasting.resetAll()
    }

    /// Each query reads the latest records, so a level that promises a snapshot is kept only for one query.
    mutating func noteReadOfTopics() throws(PostgresError) {
        guard status != .idle else { return }
        guard !exchange(&hasReadTopics, with: true) || !settings.promisesSnapshot else {
            throw PostgresError(
                .featureNotSupported,
                "queries share no snapshot, so a REPEATABLE READ or SERIALIZABLE transaction reads topics only once",
                hint: "Use READ COMMITTED, or one transaction for each query.")
        }
    }

    mutating func addSavepoint(_ name: String) throws(PostgresError) {
        try requireBlock(for: "SAVEPOINT")
        guard savepoints.count < Self.savepointCountMax else {
            throw PostgresError(.programLimitExceeded, "a transaction has at most \(Self.savepointCountMax) savepoints")
        }
        savepoints.append((name, current))
    }

    mutating func release(_ name: String) throws(PostgresError) { savepoints.removeSubrange(try place(of: name)...) }

    mutating func rollBack(to name: String) throws(PostgresError) {
        let index = try place(of: name)
        savepoints.removeSubrange((index + 1)...)
        (status, current) = (.inTransaction, savepoints[index].settings)
    }

    func requireBlock(for command: String) throws(PostgresError) {
        guard status == .idle else { return }
        throw PostgresError(.noActiveSQLTransaction, "\(command) can only be used in transaction blocks")
    }

    private func place(of name: String) throws(PostgresError) -> Int {
        try requireBlock(for: "a savepoint")
        guard let index = savepoints.lastIndex(where: { $0.name == name }) else {
            throw PostgresError(.invalidSavepointSpecification, "savepoint \"\(name)\" does not exist")
        }
        return index
    }
}
