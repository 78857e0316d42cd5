// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct QuotaSet: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Sets quotas of a tenant, a user, a client id, both of these, or an address.",
        discussion: """
            All quotas of one call are set, or none; others of the same entity stay.

            EXAMPLES:
              myelin quota set --user ann --produce 10MiB --fetch 20MiB
              myelin quota set --tenant payments --produce 50MiB --storage 1TiB
              myelin quota set --default-client-id --request-percent 50
              myelin quota set --default-ip --connections 20 --dry-run
            """)

    @OptionGroup var entity: QuotaEntityOptions
    @Option(help: ArgumentHelp("Bytes a second of produce requests.", valueName: "size"))
    var produce: SizeArgument?
    @Option(help: ArgumentHelp("Bytes a second of fetch responses.", valueName: "size"))
    var fetch: SizeArgument?
    @Option(help: ArgumentHelp("CPU time in percent of one shard.", valueName: "percent"))
    var requestPercent: Double?
    @Option(help: ArgumentHelp("Partitions a second created and deleted.", valueName: "rate"))
    var mutations: Double?
    @Option(help: ArgumentHelp("Connections a second; of addresses only.", valueName: "rate"))
    var connections: Int?
    @Option(help: ArgumentHelp("Bytes of a tenant's topics on disks, without replicas.", valueName: "size"))
    var storage: SizeArgument?
    @Option(help: ArgumentHelp("Bytes of a tenant's topics in tiered storage.", valueName: "size"))
    var tiered: SizeArgument?
    @Option(help: ArgumentHelp("Partitions of a tenant's topics.", valueName: "count"))
    var partitions: Int?

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    private var changes: [(name: QuotaName, limit: Double?)] {
        [
            (.produce, produce.map { Double($0.byteCount) }), (.fetch, fetch.map { Double($0.byteCount) }),
            (.requestPercent, requestPercent), (.mutations, mutations), (.connections, connections.map(Double.init)),
            (.storage, storage.map { Double($0.byteCount) }), (.tiered, tiered.map { Double($0.byteCount) }),
            (.partitions, partitions.map(Double.init)),
        ].filter { $0.1 != nil }
    }

    func validate() throws {
        if entity.parts.isEmpty {
            throw ValidationError("Say for whom: --tenant, --user, --client-id, --ip or one of --default-…")
        }
        if changes.isEmpty { throw ValidationError("Say what: --produce, --fetch, --request-percent, …") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.alterQuotas(of: entity.parts, changes, validateOnly, common.output, in: context)
    }
}

struct QuotaRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes quotas.",
        discussion: """
            Without naming any, all quotas of the entity go.

            EXAMPLES:
              myelin quota remove --user ann
              myelin quota remove --default-client-id --request-percent
            """, aliases: ["delete"])

    @OptionGroup var entity: QuotaEntityOptions
    @Flag(help: "Bytes a second of produce requests.")
    var produce = false
    @Flag(help: "Bytes a second of fetch responses.")
    var fetch = false
    @Flag(help: "CPU time.")
    var requestPercent = false
    @Flag(help: "Partitions a second created and deleted.")
    var mutations = false
    @Flag(help: "Connections a second.")
    var connections = false
    @Flag(help: "Bytes of a tenant's topics on disks.")
    var storage = false
    @Flag(help: "Bytes of a tenant's topics in tiered storage.")
    var tiered = false
    @Flag(help: "Partitions of a tenant's topics.")
    var partitions = false

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if entity.parts.isEmpty {
            throw ValidationError("Say whose: --tenant, --user, --client-id, --ip or one of --default-…")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let parts = entity.parts
        let named: [(QuotaName, Bool)] = [
            (.produce, produce), (.fetch, fetch), (.requestPercent, requestPercent), (.mutations, mutations),
            (.connections, connections), (.storage, storage), (.tiered, tiered), (.partitions, partitions),
        ]
        var names = named.filter(\.1).map(\.0)
        if names.isEmpty {
            let known = try await node.client.quotas(with: parts).first { quota in
                quota.entity.map(\.type) == parts.map(\.type) && quota.entity.map(\.name) == parts.map(\.name)
            }
            guard let known else {
                throw Failure("\(parts.shown) has no quota", advice: ["To list them: myelin quota list"])
            }
            names = known.limits.compactMap { QuotaName(rawValue: $0.key) }
        }
        try await node.alterQuotas(of: parts, names.map { ($0, nil) }, validateOnly, common.output, in: context)
    }
}

extension NodeSession {
    fileprivate func alterQuotas(
        of entity: [Admin.QuotaEntityPart], _ changes: [(name: QuotaName, limit: Double?)], _ validateOnly: Bool,
        _ format: OutputFormat, in context: CommandEnvironment
    ) async throws {
        let limits = changes.map { change in
            Admin.QuotaLimit.with { ($0.key, $0.limit) = (change.name.rawValue, change.limit) }
        }
        try await client.alterQuotas(of: entity, limits, validateOnly: validateOnly)
        try context.show(
            QuotaChangeReport(entity: entity, changes: changes, validateOnly: validateOnly), as: format)
    }
}

private struct QuotaChangeReport: Report {
    let entity: [Admin.QuotaEntityPart]
    let changes: [(name: QuotaName, limit: Double?)]
    let validateOnly: Bool

    var document: JSONValue {
        .object(
            [.init("entity", .fields(of: entity)), .init("changed", .boolean(!validateOnly))]
                + changes.map { .init($0.name.rawValue, $0.limit.map { .double($0) } ?? .null) })
    }

    func lines(on terminal: Terminal) -> [String] {
        changes.map { name, limit in
            let verb = limit == nil ? "remove" : "set"
            let done = validateOnly ? "would \(verb)" : limit == nil ? "removed" : "set"
            return "\(done) \(name.rawValue) of \(entity.shown)" + (limit.map { " to \(name.shown($0))" } ?? "")
        }
    }
}
