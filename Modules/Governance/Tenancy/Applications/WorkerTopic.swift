// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Reserves the name of a storage topic for one Kafka Connect worker, which keeps its connectors' passwords there, or
/// for an aggregate, which keeps its groups there.
///
/// The row exists before the topic does, and stays until the application, the topic and its remains are all gone.
/// - SeeAlso: docs/guides/teams.md
public struct WorkerTopic: ProvisionedRow {
    public static let kind = "worker-topic"

    /// What Connect stores, by the word in its settings.
    public enum Store: String, CaseIterable, Sendable {
        case config, offset, status

        var suffix: String { self == .status ? "-status" : "-\(rawValue)s" }

        public func topic(of user: String) -> String { user + suffix }
    }

    /// The format in which a worker writes and reads records.
    public enum Converter: String, Codable, Sendable { case avro, json }

    public var environment, name: String
    /// The tenant whose prefix covers the name; empty if none does.
    var tenant: String
    /// The user of the worker's application.
    public var worker: String
    /// Nil if the portal has handed out the name. Otherwise the users that keep their access, of which `worker` is
    /// the first. There may be none.
    public internal(set) var withheldFor: [String]?
    /// It is chosen once, because a new key's file must not change the format of existing topics.
    var converter: Converter
    /// True if `worker` is the application of an aggregate.
    var isOfAggregate: Bool?
    public var state = ProvisioningState.requested
    public var trouble: ProvisioningTrouble?

    public var id: String { OwnedTopic.id(environment, name) }

    init(_ name: String, in environment: String, of worker: String, converter: Converter = .json) {
        self.environment = environment
        self.name = name
        self.worker = worker
        self.converter = converter
        tenant = NameClaim.tenant(ofTopic: name) ?? ""
    }

    /// Whether a platform administrator can open the topic again, with all that it had.
    public var isWithheld: Bool { withheldFor != nil }
    public var users: [String] { withheldFor ?? [worker] }
    public var isOfConnect: Bool { isOfAggregate != true }

    /// Whether the topic may have passwords, in settings or in error traces, and is closed to ACLs for all topics.
    ///
    /// The name of a withheld topic does not say what it stores. An unknown worker may itself depend on such an ACL.
    public var isSecret: Bool {
        guard isOfConnect else { return false }
        return withheldFor.map { !$0.isEmpty } ?? !(UnmirroredTopic.origin(of: name) ?? name).hasSuffix(
            Store.offset.suffix)
    }

    /// Why nobody else gets its records, as a clause.
    public var reason: String {
        guard isOfConnect else { return "'\(name)' is the internal storage of the aggregate '\(worker)'" }
        return "'\(name)' is a storage topic of "
            + (users.isEmpty ? "an unknown Kafka Connect worker" : "the Kafka Connect worker \(listing(users))")
    }
    public var refusal: TenancyRefusal { .forbidden(needs: "the worker's own key, because \(reason)") }

    /// Whether the application is the worker, under its first name or after moves to other tenants.
    func admits(_ application: ClientApplication) -> Bool {
        isOfConnect && (application.program.isWorker || isWithheld) && application.users.contains(where: users.contains)
    }

    /// The three storage topics that the settings of a worker name.
    public static func names(of user: String) -> [String] { Store.allCases.map { $0.topic(of: user) } }
}
