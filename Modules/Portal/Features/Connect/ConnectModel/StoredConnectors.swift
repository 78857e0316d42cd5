// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text

/// A worker's connectors, as the records of its config and status topics describe them.
public struct StoredConnectors: Sendable {
    private struct Part {
        let state: ConnectorState
        let process: String?
        /// Without its frames.
        var trace: String?
    }

    private struct Stored {
        var config: ConnectorSecrets?
        var system: ExternalSystem?
        /// By the id of the task, or `ownID`.
        var parts: [Int: Part] = [:]
        var topics: Set<String> = []
    }

    private static let ownID = -1
    private static let traceByteCountMax = 16 << 10
    /// Those of which only a task or a topic is left count too.
    private static let nameCountMax = 5 * ConnectorStatus.countMax

    private var connectors: [String: Stored] = [:]

    public init() {}

    /// Takes the next record of either topic, and ignores those of other kinds.
    ///
    /// A trace loses the secrets of its connector's present settings, and of all that are applied after it.
    public mutating func apply(key: String, value: [UInt8]?) {
        func rest(after prefix: String) -> Substring? { key.hasPrefix(prefix) ? key.dropFirst(prefix.count) : nil }
        var json: JSONValue? { value.flatMap { try? JSONValue(parsing: $0) } }

        if let name = rest(after: "connector-") {
            change(name) { Self.apply(config: json?["properties"], to: &$0) }
        } else if let name = rest(after: "status-connector-") {
            change(name) { $0.parts[Self.ownID] = Self.part(json, hiding: $0.config) }
        } else if let task = rest(after: "status-task-"), let dash = task.lastIndex(of: "-"),
            let id = Int(task[dash...].dropFirst()), id < ConnectorStatus.taskCountMax
        {
            change(task[..<dash]) { $0.parts[id] = Self.part(json, hiding: $0.config) }
        } else if let use = rest(after: "status-topic-"), let mark = use.firstRange(of: ":connector-") {
            let topic = String(use[..<mark.lowerBound])
            change(use[mark.upperBound...]) {
                $0.topics.remove(topic)
                if value != nil, $0.topics.count < ConnectorStatus.topicCountMax { $0.topics.insert(topic) }
            }
        }
    }

    /// Sorted by name.
    public func statuses(in storage: WorkerStorage) -> [ConnectorStatus] {
        let existing = connectors.filter { $1.config != nil || $1.parts[Self.ownID] != nil }
        return existing.sorted { $0.key < $1.key }.prefix(ConnectorStatus.countMax).map { name, stored in
            var status = ConnectorStatus(
                name, of: storage.tenant, in: storage.environment, worker: storage.user, isRegistered: false)
            status.system = stored.system
            status.process = stored.parts[Self.ownID]?.process
            status.topics = stored.topics.sorted()
            if let config = stored.config?.shown {
                // Connect demands one of these of every sink.
                let isSink = ["topics", "topics.regex"].contains { config[$0]?.isEmpty == false }
                let isMirror = config[ConnectorPolicy.classSetting]?.contains("Mirror") == true
                status.direction = isSink && !isMirror ? .sink : .source
                status.take(config: config)
            }
            let parts = stored.parts.map { ConnectorTask(id: $0, state: $1.state, trace: $1.trace) }
            let own = parts.first { $0.id == Self.ownID } ?? ConnectorTask(id: Self.ownID, state: .unassigned)
            status.take(own, tasks: parts.filter { $0.id != Self.ownID })
            return status
        }
    }

    private mutating func change(_ name: Substring, _ edit: (inout Stored) -> Void) {
        var stored = connectors.removeValue(forKey: String(name)) ?? Stored()
        edit(&stored)
        let isGone = stored.config == nil && stored.parts.isEmpty && stored.topics.isEmpty
        if !isGone, connectors.count < Self.nameCountMax { connectors[String(name)] = stored }
    }

    private static func apply(config: JSONValue?, to stored: inout Stored) {
        stored.config = nil
        guard case .object(let members)? = config else { return }
        let settings = Dictionary(members.map { ($0.name, $0.value.stringValue ?? "") }) { $1 }
        let secrets = ConnectorSecrets(of: settings)
        stored.config = secrets
        stored.system = ExternalSystem(config: settings)
        for (id, part) in stored.parts { stored.parts[id]?.trace = part.trace.map(secrets.scrubbed) }
    }

    private static func part(_ json: JSONValue?, hiding secrets: ConnectorSecrets?) -> Part? {
        guard let state = json?["state"]?.stringValue else { return nil }
        // Only whole lines are dropped, because half a secret would not be recognized.
        var room = traceByteCountMax
        let lines = json?["trace"]?.stringValue?.split(whereSeparator: \.isNewline).reversed().filter { line in
            guard !line.hasPrefix("\t"), line.utf8.count < room else { return false }
            room -= line.utf8.count + 1
            return true
        }
        return Part(
            state: ConnectorState(rawValue: state) ?? .unknown, process: json?["worker_id"]?.stringValue,
            trace: lines.map { (secrets ?? ConnectorSecrets()).scrubbed($0.reversed().joined(separator: "\n")) })
    }
}
