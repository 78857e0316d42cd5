// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization
internal import Tenancy

/// The names by which SQL knows topics without a table: those that their tables would get.
///
/// A table keeps its name against any topic. A name that several topics would get means none of them, and neither
/// does one that a topic shares with a current state.
final class TopicNames: Sendable {
    private static let countMax = 100_000

    /// By the id of a topic whose name has a namespace, so that a list of thousands reads and spells none again.
    private let known = Mutex<[String: String]>([:])

    /// Those that the account may read, in any order.
    func all(in environment: String, for account: Account, _ rows: StoredRows) throws -> [String] {
        let readable = try names(where: rows.isTopic(readableBy: account), in: environment, rows)
        guard readable.contains(where: { QueriedState.baseName(of: $0) != nil }) else { return readable }
        // A state contests its name also if the account may not read it.
        let all = Set(try names(where: .always, in: environment, rows))
        return try readable.filter { name in
            guard let base = QueriedState.baseName(of: name) else { return true }
            return try rows.lake.entry(named: base, in: environment)?.isCurrentState ?? !all.contains(base)
        }
    }

    /// Those that only one of these topics would get, and that no table has.
    private func names(where condition: RowCondition, in environment: String, _ rows: StoredRows) throws -> [String] {
        let prefix = OwnedTopic.id(environment, "")
        let wanted = RowCondition.all([
            .idBegins(with: prefix), condition, .not(.namesake(LakeTable.kind, .always)),
            .not(.namesake(WorkerTopic.kind, .not(.member("state", is: "removing")))),
            .not(.member("state", is: "removing")),
        ])
        let ids = try rows.rows.ids(OwnedTopic.kind, where: wanted)
        var (counts, spelled) = ([String: Int](minimumCapacity: ids.count), known.withLock { $0 })
        for id in ids {
            var name = spelled[id]
            if name == nil {
                let topic = String(id.dropFirst(prefix.count))
                let hasNamespace = topic.split(separator: ".", maxSplits: 1).count == 2
                let owner = hasNamespace ? "" : try rows.find(OwnedTopic.self, id)?.tenant ?? ""
                name = LakeName.standardFullName(ofTopic: topic, ownedBy: owner)
                if hasNamespace { spelled[id] = name }
            }
            if let name { counts[name, default: 0] += 1 }
        }
        known.withLock { [spelled] in $0 = spelled.count > Self.countMax ? [:] : spelled }
        for id in try rows.rows.ids(LakeName.kind, beginningWith: prefix) {
            counts[String(decoding: id.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)] = nil
        }
        return counts.filter { $0.value == 1 }.map(\.key)
    }

    /// The topic that a name means which no table has; nil if there is none.
    ///
    /// - Throws: `TenancyRefusal` if several topics have the name, or if its topic has another one in SQL.
    static func topic(named fullName: String, in environment: String, _ rows: StoredRows) throws -> OwnedTopic? {
        let parts = fullName.split(separator: ".", maxSplits: 1)
        guard parts.count == 2, parts.allSatisfy({ LakeName.identifier($0) == $0 }) else {
            return try refusingNamesake(of: fullName, in: environment, rows)
        }
        // An underscore stands for any other character, or was added at either end.
        let cores = parts.map { $0.trimmingPrefix("_").dropLast($0.hasSuffix("_") ? 1 : 0) }
        let patterns = ["%\(cores[0])%\(cores[1])%", "\(cores[1])%", "_\(cores[1])%"]
        let ids = try rows.rows.ids(
            OwnedTopic.kind, where: .any(patterns.map { .idIsLike(OwnedTopic.id(environment, $0)) }))
        // A name grows by its owner's, and shrinks only to its limit.
        let length = OwnedTopic.id(environment, fullName).utf8.count
        let alike = try ids.filter { $0.utf8.count <= length + 1 || parts.contains { $0.count >= 128 } }
            .compactMap { try rows.find(OwnedTopic.self, $0) }
            .filter { $0.environment == environment && LakeName.standardFullName(for: $0) == fullName }
            .filter { try $0.state != .removing && !rows.workers.isStorage($0) }
        let topics = try alike.filter { try rows.lake.table(of: $0) == nil }.sorted { $0.createdAt < $1.createdAt }
        guard topics.count < 2 else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "\(fullName) could mean the topics \(topics.map { "'\($0.name)'" }.joined(separator: " and ")): give "
                    + "the later one another name with 'myelin table create \(topics[1].name) --name NAME'")
        }
        if topics.isEmpty, let topic = alike.first, let table = try rows.lake.table(of: topic) {
            throw MissingTable(name: fullName, topic: topic.name, properName: table.fullName)
        }
        return try topics.first ?? refusingNamesake(of: fullName, in: environment, rows)
    }

    private static func refusingNamesake(of name: String, in environment: String, _ rows: StoredRows) throws
        -> OwnedTopic?
    {
        guard let topic = try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name)), topic.state != .removing,
            try !rows.workers.isStorage(topic)
        else { return nil }
        let properName = try rows.lake.table(of: topic)?.fullName ?? LakeName.standardFullName(for: topic)
        throw MissingTable(name: name, topic: topic.name, properName: properName)
    }
}

/// A query names a topic that has another name in SQL.
package struct MissingTable: Error, CustomStringConvertible {
    let name, topic, properName: String

    package var description: String { "there is no table '\(name)': in SQL, topic '\(topic)' is called \(properName)" }
}
