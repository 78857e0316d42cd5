// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity

/// The principals that rules apply to.
struct PrincipalOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A user, by the name of the login or the certificate (CN=…); '*' is everybody.", valueName: "name"),
        completion: .users)
    var user: [String] = []

    @Option(help: ArgumentHelp("All users who have the role.", valueName: "name"), completion: .roles)
    var role: [String] = []

    @Option(
        help: ArgumentHelp(
            "All clients whose tokens name the group; ISSUER::NAME for a further issuer's.", valueName: "name"))
    var userGroup: [String] = []

    var principals: [Principal] { user.map { .user($0) } + role.map { .role($0) } + userGroup.map { .group($0) } }

    func validate() throws {
        for name in user + role + userGroup {
            if name.isEmpty { throw ValidationError("A user, role or group needs a name") }
            guard let principal = Principal(parsing: name) else { continue }
            throw ValidationError(
                "'\(name)' is the principal of an ACL: write --\(principal.kind.option) \(principal.name)")
        }
    }
}

/// The resources that rules apply to.
struct ResourceOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("A topic, a prefix such as 'orders.*', or '*' for all.", valueName: "name"),
        completion: .topics)
    var topic: [String] = []

    @Option(help: ArgumentHelp("A consumer group, in the same way.", valueName: "id"), completion: .groups)
    var group: [String] = []

    @Option(help: ArgumentHelp("A transactional id, in the same way.", valueName: "id"))
    var transactionalID: [String] = []

    @Flag(help: "The cluster itself: its settings, brokers, ACLs, and topics of any name.")
    var wholeCluster = false

    @Flag(help: "Treat a * at the end of a name as a literal character.")
    var literal = false

    var patterns: [ResourcePattern] {
        let named: [(ResourceKind, [String])] = [
            (.topic, topic), (.group, group), (.transactionalID, transactionalID),
        ]
        return named.flatMap { kind, names in names.map { pattern(kind, $0) } } + (wholeCluster ? [.cluster] : [])
    }

    private func pattern(_ kind: ResourceKind, _ name: String) -> ResourcePattern {
        guard !literal, name.last == "*", name != ResourcePattern.wildcard else { return ResourcePattern(kind, name) }
        return ResourcePattern(kind, String(name.dropLast()), .prefixed)
    }

    func validate() throws {
        if (topic + group + transactionalID).contains("") { throw ValidationError("A name is empty; all is '*'") }
    }
}

/// A comma-separated list of operations.
struct OperationsArgument: ExpressibleByArgument, Sendable {
    static var allValueStrings: [String] { AccessOperation.allCases.map(\.word) }

    let operations: [AccessOperation]

    init?(argument: String) {
        let words = argument.split(separator: ",", omittingEmptySubsequences: false)
        operations = words.compactMap { AccessOperation(word: String($0)) }
        if operations.count != words.count { return nil }
    }
}

/// The operations that rules allow or deny.
struct DeedOptions: ParsableArguments {
    @Flag(help: "All that a producer needs: write to --topic, and with --transactional-id transactions.")
    var produce = false

    @Flag(help: "All that a consumer needs: read --topic, and commit as --group.")
    var consume = false

    @Flag(help: "With --consume: read --topic with its masked fields replaced (the operation read-masked).")
    var masked = false

    @Option(help: ArgumentHelp("Any other operations, separated by commas.", valueName: "operation,operation"))
    var operation: [OperationsArgument] = []

    @Option(help: ArgumentHelp("Only from this IP address.", valueName: "address"))
    var host: [String] = []

    var isEmpty: Bool { !produce && !consume && operation.isEmpty }

    /// The selected operations that apply to a resource of `kind`.
    func operations(on kind: ResourceKind) -> [AccessOperation] {
        var operations = operation.flatMap(\.operations).filter { $0 == .all || kind.ruleOperations.contains($0) }
        if produce, kind == .topic || kind == .transactionalID { operations.append(.write) }
        if consume, kind == .topic { operations.append(masked ? .readMasked : .read) }
        if consume, kind == .group { operations.append(.read) }
        return operations
    }

    func validate() throws {
        // Ignoring the flag beside '--operation read' would grant more than was meant.
        guard masked, !consume || operation.flatMap(\.operations).contains(where: { $0 == .read || $0 == .all }) else {
            return
        }
        throw ValidationError("--masked goes with --consume, and not with the operations read and all")
    }

    /// - Throws: If a resource would get no rule, or if the rules would not be enough for a producer or consumer.
    func check(_ resources: ResourceOptions) throws {
        if produce || consume, resources.topic.isEmpty { throw ValidationError("Say which topics: --topic 'orders.*'") }
        if consume, resources.group.isEmpty {
            throw ValidationError("Consumers commit what they have read: say as which groups, --group '*' for any")
        }
        let kinds = resources.patterns.map(\.kind)
        if let idle = kinds.first(where: { operations(on: $0).isEmpty }) {
            throw ValidationError(
                "Nothing that was named is done to a \(idle.word): it knows \(idle.ruleOperations.map(\.word).joined(separator: ", "))"
            )
        }
        for operation in operation.flatMap(\.operations)
        where operation != .all && !kinds.contains(where: { $0.ruleOperations.contains(operation) }) {
            let able = ResourceKind.allCases.filter { $0.ruleOperations.contains(operation) }.map(\.word)
            throw ValidationError("'\(operation.word)' is done to: \(able.joined(separator: ", "))")
        }
    }
}

/// A whole rule, or several that are given together.
struct RuleOptions: ParsableArguments {
    @OptionGroup var subjects: PrincipalOptions
    @OptionGroup var resources: ResourceOptions
    @OptionGroup var deeds: DeedOptions

    func entries(_ permission: AccessControlEntry.Permission) -> [AccessControlEntry] {
        let hosts = deeds.host.isEmpty ? [AccessControlEntry.everyHost] : deeds.host
        var entries: [AccessControlEntry] = []
        for principal in subjects.principals {
            for pattern in resources.patterns {
                for operation in deeds.operations(on: pattern.kind) {
                    entries += hosts.map {
                        AccessControlEntry(permission, operation, on: pattern, to: principal, from: $0)
                    }
                }
            }
        }
        return entries
    }

    func checkWhole() throws {
        if subjects.principals.isEmpty {
            throw ValidationError("Say who: --user NAME, --role NAME or --user-group NAME")
        }
        if deeds.isEmpty { throw ValidationError("Say what: --produce, --consume or --operation") }
        if resources.patterns.isEmpty {
            throw ValidationError("Say to what: --topic, --group, --transactional-id or --whole-cluster")
        }
        try deeds.check(resources)
    }
}
