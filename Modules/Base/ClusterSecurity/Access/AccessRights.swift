// SPDX-License-Identifier: Apache-2.0

/// A set of operations, one bit each.
struct OperationSet: OptionSet, Hashable, Sendable {
    let rawValue: UInt16

    init(rawValue: UInt16) { self.rawValue = rawValue }

    /// `readMasked` has the bit of Kafka's `UNKNOWN`, which no rule can name.
    init(_ operation: AccessOperation) { rawValue = operation == .readMasked ? 1 : 1 << UInt16(operation.rawValue) }

    /// The operations that, when allowed, imply `operation`. As in Kafka, read, write, delete and alter imply describe.
    static func allowing(_ operation: AccessOperation) -> OperationSet {
        let own = OperationSet(operation).union(OperationSet(.all))
        return switch operation {
        case .describe: own.union([Self(.read), Self(.write), Self(.delete), Self(.alter), Self(.readMasked)])
        case .readMasked: own.union(Self(.read))
        case .describeConfigs: own.union(Self(.alterConfigs))
        default: own
        }
    }

    /// The operations that, when denied, also deny `operation`. A deny of either way to read denies both.
    static func denying(_ operation: AccessOperation) -> OperationSet {
        switch operation {
        case .read, .readMasked: [Self(.read), Self(.readMasked), Self(.all)]
        default: [Self(operation), Self(.all)]
        }
    }

    var operations: [AccessOperation] { AccessOperation.allCases.filter { contains(OperationSet($0)) } }
}

/// The rules of one principal for one pattern.
struct AccessRights: Equatable, Sendable {
    /// The rules of one host with one permission.
    private struct Part: Equatable, Sendable {
        let host: String
        let permission: AccessControlEntry.Permission
        var operations: OperationSet = []
    }

    /// Sorted by host, then permission; none is empty.
    private var parts: [Part] = []

    var isEmpty: Bool { parts.isEmpty }

    /// Whether a rule gives `permission` for any of `operations` to clients from `host`.
    func have(
        _ permission: AccessControlEntry.Permission, _ operations: OperationSet, from host: String
    ) -> Bool {
        parts.contains { part in
            part.permission == permission && !part.operations.isDisjoint(with: operations)
                && (part.host == AccessControlEntry.everyHost || part.host == host)
        }
    }

    func contains(_ entry: AccessControlEntry) -> Bool {
        parts.contains {
            $0.host == entry.host && $0.permission == entry.permission
                && $0.operations.contains(OperationSet(entry.operation))
        }
    }

    mutating func insert(_ entry: AccessControlEntry) {
        let place =
            parts.firstIndex {
                ($0.host, $0.permission.rawValue) >= (entry.host, entry.permission.rawValue)
            } ?? parts.count
        if place == parts.count || parts[place].host != entry.host || parts[place].permission != entry.permission {
            parts.insert(Part(host: entry.host, permission: entry.permission), at: place)
        }
        parts[place].operations.insert(OperationSet(entry.operation))
    }

    mutating func remove(_ entry: AccessControlEntry) {
        guard let place = parts.firstIndex(where: { $0.host == entry.host && $0.permission == entry.permission })
        else { return }
        parts[place].operations.remove(OperationSet(entry.operation))
        if parts[place].operations.isEmpty { parts.remove(at: place) }
    }

    /// The rules as entries, sorted by host, permission and operation.
    func entries(_ pattern: ResourcePattern, _ principal: Principal) -> [AccessControlEntry] {
        parts.flatMap { part in
            part.operations.operations.map {
                AccessControlEntry(part.permission, $0, on: pattern, to: principal, from: part.host)
            }
        }
    }
}
