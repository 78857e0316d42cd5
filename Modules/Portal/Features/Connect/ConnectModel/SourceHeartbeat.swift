// SPDX-License-Identifier: Apache-2.0

/// The heartbeats of a Debezium source, which tell a quiet database from a connector that is stuck.
///
/// In PostgreSQL, a heartbeat writes a message to the log. Reading that moves the offset and the replication slot,
/// which would otherwise keep all changes of other tables. In MySQL, a heartbeat is only a record in a topic.
public struct SourceHeartbeat: Equatable, Sendable {
    static let intervalSetting = "heartbeat.interval.ms"
    static let querySetting = "heartbeat.action.query"
    /// Several have to fit into `FlowProgress.patienceMilliseconds`.
    private static let intervalMillisecondsMax = 60_000
    private static let messagePrefix = "myelin-heartbeat"

    public let topic: String
    private let movesOffset: Bool

    /// Nil unless the source has heartbeats that the portal can watch.
    ///
    /// - Parameter copy: The worker's settings of the source.
    public init?(of source: Connector, in copy: [String: String]) {
        guard let product = source.product, Self.streams(copy),
            (1...Self.intervalMillisecondsMax).contains(Int(copy[Self.intervalSetting] ?? "") ?? 0),
            product == .mysql || copy[Self.querySetting] != nil
        else { return nil }
        topic =
            copy["topic.heartbeat.name"]
            ?? "\(copy["topic.heartbeat.prefix"] ?? "__debezium-heartbeat").\(source.topicPrefix)"
        movesOffset = product == .postgresql
    }

    /// The topics whose new records count as progress, beside a change of the offsets.
    ///
    /// - Parameter offsets: The source's own. They stand still during a snapshot.
    public func witnesses(among written: [String], at offsets: [[String: String]]) -> [String] {
        let isInSnapshot = offsets.allSatisfy { $0.isEmpty || $0["snapshot"] != nil }
        return (isInSnapshot ? written.filter { $0 != topic } : []) + (movesOffset ? [] : [topic])
    }

    /// What the portal adds to a team's settings. A transformation would get the heartbeats too, and might fail on them
    /// or route them into a topic with data, so that needs the team's own interval.
    static func defaults(for product: DatabaseProduct, beside settings: [String: String]) -> [String: String] {
        let isWanted = settings[intervalSetting].map { $0 != "0" } ?? (settings["transforms"] == nil)
        guard isWanted, streams(settings) else { return [:] }
        var defaults = [intervalSetting: "10000"]
        guard product == .postgresql, settings["read.only"]?.lowercased() != "true" else { return defaults }
        defaults[querySetting] = "SELECT pg_logical_emit_message(true, '\(messagePrefix)', '')"
        // Debezium refuses both lists together.
        if settings["message.prefix.include.list"] == nil { defaults["message.prefix.exclude.list"] = messagePrefix }
        return defaults
    }

    static func streams(_ config: [String: String]) -> Bool { config["snapshot.mode"]?.lowercased() != "initial_only" }
}
