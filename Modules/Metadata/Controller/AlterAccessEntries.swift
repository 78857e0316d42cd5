// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// Adds access rules, and takes away those that filters pick (Kafka's CreateAcls and DeleteAcls).
public struct AlterAccessEntries: ControllerCommand {
    public static var name: String { "AlterAccessEntries" }
    /// Rules of the cluster.
    public static let entryCountMax = 500_000
    /// Rules that one request changes, as in Kafka: what one entry of the log holds, and nobody waits long for.
    public static let changeCountMax = 10_000

    public var added: [AccessControlEntry]
    public var removed: [AccessFilter]
    /// Answer as if, and write nothing.
    public var validateOnly: Bool

    public init(
        adding added: [AccessControlEntry] = [], removing removed: [AccessFilter] = [], validateOnly: Bool = false
    ) {
        self.added = added
        self.removed = removed
        self.validateOnly = validateOnly
    }

    /// In the order of the request.
    public struct Outcome: Hashable, Sendable, Codable {
        public var added: [Result<Done, AccessRefusal>]
        /// What each filter picked.
        public var removed: [Result<[AccessControlEntry], AccessRefusal>]
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let added = added.map { entry in
            Result { () throws(AccessRefusal) in
                try entry.check(on: draft.image)
                if !draft.image.security.contains(entry) { try draft.change([.entryAdded(entry)]) }
                return Done()
            }
        }
        let present = draft.image.security
        let removed = removed.map { filter in
            Result { () throws(AccessRefusal) in
                guard draft.image.allowsSecurity else { throw .levelTooLow(of: draft.image) }
                let picked = present.entries(filter)
                // An earlier filter may have picked it, too.
                try draft.change(picked.filter(draft.image.security.contains).map { .entryRemoved($0) })
                return picked
            }
        }
        let outcome = Outcome(added: added, removed: removed)
        return validateOnly ? Decision(outcome) : Decision(outcome, draft)
    }
}

extension Draft {
    fileprivate mutating func change(_ changes: [SecurityRecord]) throws(AccessRefusal) {
        guard records.count + changes.count <= AlterAccessEntries.changeCountMax else {
            throw .tooManyChanges(countMax: AlterAccessEntries.changeCountMax)
        }
        for change in changes { add(.security(change)) }
    }
}

/// Why access rules, roles or credentials were not changed.
public enum AccessRefusal: Error, Hashable, Sendable, Codable {
    /// A resource has a name of 1 to this many bytes.
    case invalidResourceName(byteCountMax: Int)
    /// There is one cluster, of one name.
    case notTheCluster(String)
    /// No client does this to a resource of the kind.
    case operationNotOfKind(AccessOperation, ResourceKind)
    /// Only numeric addresses are taken: names would mean another machine tomorrow.
    case notAnAddress(String)
    /// A user or role needs a name that no rule reads as something else.
    case invalidName(String)
    case tooManyEntries(countMax: Int)
    /// One request changes too many rules.
    case tooManyChanges(countMax: Int)
    case tooManyUsers(countMax: Int)
    /// The number of iterations has bounds.
    case invalidIterations(Int32)
    case notScram(SaslMechanism)
    /// Salt or keys have another length than the mechanism gives them.
    case malformedCredential
    case unknownCredential(user: String)
    /// The request changes one credential twice.
    case duplicateUser(String)
    case levelTooLow(Int16, needed: Int16)
}

extension AccessRefusal {
    static func levelTooLow(of image: MetadataImage) -> AccessRefusal {
        .levelTooLow(image.featureLevel(Features.metadata.name), needed: Features.securityLevel)
    }
}

extension AccessControlEntry {
    /// Longest name of a resource, principal or host, in UTF-8 bytes.
    static let nameByteCountMax = 1_024

    fileprivate func check(on image: MetadataImage) throws(AccessRefusal) {
        guard image.allowsSecurity else { throw .levelTooLow(of: image) }
        guard (1...Self.nameByteCountMax).contains(pattern.name.utf8.count) else {
            throw .invalidResourceName(byteCountMax: Self.nameByteCountMax)
        }
        if pattern.kind == .cluster, pattern != .cluster { throw .notTheCluster(pattern.name) }
        guard operation == .all || pattern.kind.operations.contains(operation) else {
            throw .operationNotOfKind(operation, pattern.kind)
        }
        if principal != .everybody, principal != .anonymous { try principal.checkName() }
        guard host == Self.everyHost || NumericAddress.canonical(host) != nil else { throw .notAnAddress(host) }
        guard image.security.entryCount < AlterAccessEntries.entryCountMax else {
            throw .tooManyEntries(countMax: AlterAccessEntries.entryCountMax)
        }
    }
}
