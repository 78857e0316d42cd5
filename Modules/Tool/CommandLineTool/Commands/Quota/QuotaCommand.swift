// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct QuotaCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quota", abstract: "Manages quotas of tenants, users, client ids and IP addresses.",
        discussion: """
            The most specific quota that fits a client counts: user and client id, user, client id, with a name before \
            the default on each level. A quota applies to each broker separately; a client that exceeds it is \
            throttled, not refused.

            A tenant's quota holds for all brokers together, and applies beside the others. It covers the users and topics whose \
            names begin with the tenant's and a dot.
            """,
        subcommands: [QuotaList.self, QuotaSet.self, QuotaRemove.self])
}

/// The entity that a quota applies to.
struct QuotaEntityOptions: ParsableArguments {
    @Option(help: ArgumentHelp("All users and topics named 'name.…', on all brokers together.", valueName: "name"))
    var tenant: String?
    @Option(help: ArgumentHelp("A user.", valueName: "name"))
    var user: String?
    @Flag(help: "Every user without a quota by name.")
    var defaultUser = false
    @Option(help: ArgumentHelp("A client id; with a user, that user's client.", valueName: "id"))
    var clientID: String?
    @Flag(help: "Every client id without a quota by name.")
    var defaultClientID = false
    @Option(help: ArgumentHelp("An IP address.", valueName: "address"))
    var ip: String?
    @Flag(help: "Every address without a quota by name.")
    var defaultIP = false

    /// The parts that were given, in the order tenant, user, client id, address.
    var parts: [Admin.QuotaEntityPart] {
        [
            ("tenant", tenant, false), ("user", user, defaultUser), ("client-id", clientID, defaultClientID),
            ("ip", ip, defaultIP),
        ]
        .filter { $0.1 != nil || $0.2 }
        .map { type, name, _ in .with { ($0.type, $0.name) = (type, name) } }
    }

    func validate() throws {
        for (option, name, isDefault) in [
            ("user", user, defaultUser), ("client-id", clientID, defaultClientID), ("ip", ip, defaultIP),
        ] where name != nil && isDefault {
            throw ValidationError("Give --\(option) or --default-\(option), not both")
        }
    }
}

extension [Admin.QuotaEntityPart] {
    /// `user ann, client-id etl`, and `any user` for the default.
    var shown: String {
        map { part in part.name.map { "\(part.type) \($0)" } ?? "any \(part.type)" }.joined(separator: ", ")
    }
}

/// Names of quotas as options and in tables, with their units.
enum QuotaName: String, CaseIterable {
    case produce = "producer_byte_rate"
    case fetch = "consumer_byte_rate"
    case requestPercent = "request_percentage"
    case mutations = "controller_mutation_rate"
    case connections = "connection_creation_rate"
    case storage = "storage_bytes"
    case tiered = "tiered_bytes"
    case partitions = "partition_count"

    var header: String {
        switch self {
        case .produce: "PRODUCE/S"
        case .fetch: "FETCH/S"
        case .requestPercent: "REQUEST"
        case .mutations: "MUTATIONS/S"
        case .connections: "CONNECTIONS/S"
        case .storage: "STORAGE"
        case .tiered: "TIERED"
        case .partitions: "PARTITIONS"
        }
    }

    func shown(_ limit: Double) -> String {
        switch self {
        case .produce, .fetch, .storage, .tiered: Wording.bytes(Int64(exactly: limit.rounded()) ?? .max)
        case .requestPercent: "\(Self.plain(limit)) %"
        case .mutations, .connections, .partitions: Self.plain(limit)
        }
    }

    private static func plain(_ limit: Double) -> String {
        Int64(exactly: limit).map { Wording.grouped($0) } ?? "\(limit)"
    }
}
