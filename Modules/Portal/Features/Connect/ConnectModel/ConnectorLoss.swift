// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings
public import Tenancy

/// What a command would lose or reveal. The portal refuses the command until the user accepts the loss by its name.
///
/// - SeeAlso: docs/reference/connectors.md
public struct ConnectorLoss: Hashable, Sendable {
    /// Of requests, forms and files.
    public static let field = "accept"

    public static let unreadChanges = Self(
        "unread-changes",
        "After a reset, a source can skip the changes that it has not read yet, so readers may keep deleted rows.")
    public static let errorTexts = Self(
        "error-texts", "The worker's error messages can quote a secret, and readers of the dead letters would see it.")
    public static let keys = Self(
        "keys",
        "Another address or region ends the keys of the connectors and of the worker's application, because the former "
            + "worker has them. Each connector stops until it is saved again.")

    public let name, text: String

    /// - Parameter occasion: Becomes part of the name, so that a name which stays in a file accepts no later loss.
    fileprivate init(_ kind: String, on occasion: String? = nil, _ text: String) {
        name = occasion.map { "\(kind):\(fingerprint(of: $0.utf8).prefix(8))" } ?? kind
        self.text = text
    }

    /// Nil unless this version of a plug-in is known to lose records while it reports no failure.
    public static func defect(ofClass name: String, version: String?) -> Self? {
        guard name == "io.debezium.connector.mongodb.MongoDbSinkConnector" else { return nil }
        let numbers = (version ?? "").split(separator: ".").compactMap { Int($0) }
        // No release with a fix has been tested: https://github.com/debezium/debezium/pull/7960
        guard numbers.isEmpty || !numbers.lexicographicallyPrecedes([3, 3]) else { return nil }
        return Self(
            "dropped-batches",
            "Since version 3.3, this sink silently drops each batch that has a delete or a tombstone. Unless the topics "
                + "have neither, use MongoDB's own sink.")
    }

    /// Nil unless this version of a source is known to skip changes after its position in the log is gone.
    public static func skippedChanges(of source: Connector, version: String?) -> Self? {
        let numbers = (version ?? "").split(separator: ".").compactMap { Int($0) }
        guard source.product == .postgresql, numbers.count == 3, numbers.lexicographicallyPrecedes([3, 2]) else {
            return nil
        }
        return Self(
            "skipped-changes",
            "Before version 3.2, Debezium silently skips changes after the replication slot is gone, as after an upgrade "
                + "or a failover of PostgreSQL. Ask the platform's administrators for a later version.")
    }

    /// What is wrong with the field; nil if it names this loss.
    public func problem(accepting names: [String]) -> String? {
        names.contains(name) ? nil : "has to name the loss '\(name)'. \(text.dropLast())"
    }

    public func require(among names: [String]) throws(TenancyRefusal) {
        if let problem = problem(accepting: names) { throw .invalid(field: Self.field, problem, validValue: name) }
    }
}

extension Connector {
    /// Debezium keeps its offsets when these change, although the offsets then belong to another stream.
    private static let streamSettings = [
        "database.hostname", "database.port", "database.dbname", "slot.name", "publication.name",
    ]
    private static let postgresDefaults = ["slot.name": "debezium", "publication.name": "dbz_publication"]
    private static let modesWithRows = ["initial", "initial_only", "always", "when_needed"]

    /// Takes over what a save does not replace.
    ///
    /// - Parameter hasNeverRun: Whether the caller knows that the source has read nothing yet.
    /// - Returns: The loss that the new settings cause.
    public mutating func succeed(_ earlier: Connector?, accepting names: [String], hasNeverRun: Bool = false)
        -> ConnectorLoss?
    {
        hold = earlier == nil && direction == .source ? .offsets : earlier?.hold
        let exposure: ConnectorLoss? = writesErrorTexts && earlier?.writesErrorTexts != true ? .errorTexts : nil
        guard let earlier else { return exposure }
        stateAfterReset = earlier.stateAfterReset
        clusterLife = earlier.clusterLife
        lacksSnapshot = earlier.lacksSnapshot
        lostAt = earlier.lostAt
        settledLostAt = earlier.settledLostAt
        if let loss = earlier.lostRecords, names.contains(loss.name) { settledLostAt = earlier.lostAt }
        if hold == .decision, let loss = earlier.openLoss, names.contains(loss.name) { hold = nil }
        isHeldForLoss = hold == .decision ? earlier.isHeldForLoss : nil
        let widened = hasNeverRun || hold == .offsets ? [] : settings(capturingMoreThan: earlier)
        guard !widened.isEmpty else { return exposure }
        lacksSnapshot = true
        return ConnectorLoss(
            "existing-rows", on: widened.map { "\($0) \(earlier.config[$0] ?? "") \(config[$0] ?? "")" }.joined(),
            "Debezium reads existing rows only at its first start, so after this change of '\(widened[0])' rows are "
                + "missing until you reset the offsets.")
    }

    /// Ends the warnings that a new snapshot makes obsolete.
    public mutating func noteReset() {
        guard !isDebeziumSource || Self.modesWithRows.contains(config["snapshot.mode"]?.lowercased() ?? "initial")
        else { return }
        lacksSnapshot = nil
        settledLostAt = lostAt
    }

    public var formerOffsets: ConnectorLoss {
        ConnectorLoss(
            "former-offsets", on: "\(id) \(createdAt.rawValue)",
            "The worker has offsets of an earlier connector of this name, with which it would skip existing rows.")
    }

    public var lostRecords: ConnectorLoss? {
        guard let lostAt, lostAt != settledLostAt else { return nil }
        return ConnectorLoss(
            "lost-records", on: "\(id) \(lostAt.rawValue)",
            "After a failover, a restore or an unclean election, its topics may lack records that it will not send "
                + "again.")
    }

    /// The loss that has no command yet, and that a save can accept.
    public var openLoss: ConnectorLoss? { hold == .decision && isHeldForLoss != true ? formerOffsets : lostRecords }

    /// Whether the portal has to stop it, because it would go on beyond records that its topics may lack.
    ///
    /// - Parameter state: As its worker reports it.
    public func mustStop(in state: ConnectorState) -> Bool {
        lostRecords != nil && [nil, .decision].contains(hold) && ![.paused, .stopped].contains(state)
    }

    /// Notes that the portal has stopped it for that reason. A reset or the acceptance starts it again.
    public mutating func holdForLoss() {
        guard hold == nil else { return }
        hold = .decision
        isHeldForLoss = true
    }

    /// Ends the hold of a reset, and a `decision` that the reset has made needless.
    public mutating func endHold() {
        hold = nil
        stateAfterReset = nil
        isHeldForLoss = nil
    }

    private var writesErrorTexts: Bool {
        direction == .sink && config[ConnectorPolicy.errorHeadersSetting, default: "false"].lowercased() != "false"
    }

    private func settings(capturingMoreThan earlier: Connector) -> [String] {
        guard isDebeziumSource, config["snapshot.mode"] != "always" else { return [] }
        let lists = earlier.config.filter { name, value in
            let before = Set([String].split(value))
            let after = Set([String].split(config[name] ?? ""))
            if name.hasSuffix(".include.list") { return after.isEmpty || !after.isSubset(of: before) }
            return name.hasSuffix(".exclude.list") && !before.isSubset(of: after)
        }
        return lists.keys.sorted() + Self.streamSettings.filter { value(of: $0) != earlier.value(of: $0) }
    }

    private func value(of setting: String) -> String? {
        guard let product, config[setting] == nil else { return config[setting] }
        return setting == "database.port" ? "\(product.port)" : Self.postgresDefaults[setting]
    }
}
