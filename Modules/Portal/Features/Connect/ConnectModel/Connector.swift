// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings
public import Tenancy

/// A connector that the portal has put on a tenant's worker. It runs as the application with the same id.
///
/// - SeeAlso: docs/contributing/decisions/0066-connectors.md
public struct Connector: Row, Hashable {
    public static let kind = "connector"
    /// Leaves room for the name of its dead letter topic.
    static let nameLengthMax = 40
    static let deadLetterSuffix = "-dead-letters"

    public enum Direction: String, Codable, CaseIterable, Sendable { case source, sink }

    /// What the portal waits for while it keeps a connector stopped.
    public enum Hold: String, Codable, Sendable {
        /// The grants of a sink.
        case access
        /// The worker's answer whether it has offsets under the name of a new source.
        case offsets
        /// The team's choice what becomes of such offsets, or of offsets that may be ahead of its topics.
        case decision
        /// The end of a reset of its offsets.
        case reset
    }

    public var environment, tenant: String
    /// Without the tenant's prefix. It has this name on the worker too.
    public var name: String
    public var className: String
    public var direction: Direction
    /// The settings that the team has given, with their secrets hidden.
    public var config: [String: String] = [:]
    /// The settings of which `config` hides all or a part, sorted.
    public var secretNames: [String] = []
    public var format = ConnectorFormat.avro
    public var keyFormat = ConnectorFormat.avro
    public var system: ExternalSystem?
    public var hold: Hold?
    /// True if the hold `decision` is about `lostRecords`, and else nil.
    var isHeldForLoss: Bool?
    /// The state that it had before the hold `reset`.
    public var stateAfterReset: ConnectorState?
    /// Of the cluster to which a source writes. A failover or a restore leads to another one.
    var clusterLife: String?
    /// When that was last seen, or one of its topics lost records. It can change during a claim.
    var lostAt: Timestamp?
    /// The `lostAt` that a reset has repaired or the team has accepted.
    var settledLostAt: Timestamp?
    /// True from when tables are added to a Debezium source until its offsets are reset.
    public var lacksSnapshot: Bool?
    public var createdBy = "", changedBy = ""
    public var createdAt = Timestamp(0), changedAt = Timestamp(0)
    /// Until then one request works on the worker's copy, and others are refused.
    var busyUntil: Timestamp?
    /// Of the key that the worker was last given.
    private var keyFingerprint: String?

    public init(_ name: String, of tenant: String, in environment: String, className: String, direction: Direction) {
        self.environment = environment
        self.tenant = tenant
        self.name = name
        self.className = className
        self.direction = direction
    }

    public var user: String { "\(tenant).\(name)" }
    public var id: String { Self.id(environment, user) }
    public static func id(_ environment: String, _ user: String) -> String { ClientApplication.id(environment, user) }

    /// The topics that a sink reads, sorted.
    public var topics: [String] { direction == .sink ? Set([String].split(config["topics"] ?? "")).sorted() : [] }
    /// What Debezium begins the names of its topics with.
    public var topicPrefix: String { config["topic.prefix"] ?? user }
    public var deadLetterTopic: String? { direction == .sink ? user + Self.deadLetterSuffix : nil }
    public var awaitsAccess: Bool { hold == .access }

    public func isBusy(at now: Timestamp) -> Bool { busyUntil.map { $0 > now } ?? false }

    var isDebeziumSource: Bool { direction == .source && className.hasPrefix("io.debezium.") }
    var wasGivenKey: Bool { keyFingerprint != nil }

    public static let lossCause =
        "Its topics may lack records, so it continues only when you have reset its offsets or accepted that loss."

    public var holdCause: String? {
        switch hold {
        case .access: "It starts when \(user) has access to all its topics. See the team's requests."
        case .offsets: "It starts when the worker has listed its offsets. If this lasts, open them to see the error."
        case .decision where isHeldForLoss == true: Self.lossCause
        case .decision: "It starts when you have reset or accepted the offsets of an earlier connector."
        case .reset: "The portal finishes the reset of its offsets when the worker answers."
        case nil: nil
        }
    }

    /// Its application, as it is before it is stored. A source needs a worker's transactional ids and offsets topic.
    public var application: ClientApplication {
        var application = ClientApplication(
            name, of: tenant, in: environment, createdBy: createdBy, createdAt: createdAt)
        application.program = direction == .source ? .debezium : .client
        return application
    }

    /// Whether a password from the worker's copy is that of the application's present key.
    public func hasKey(_ password: String, of application: ClientApplication) -> Bool {
        keyFingerprint != nil && keyFingerprint == Self.mark(password, of: application)
    }

    public mutating func noteKey(_ password: String, of application: ClientApplication) {
        keyFingerprint = Self.mark(password, of: application)
    }

    private static func mark(_ password: String, of application: ClientApplication) -> String? {
        application.keys.last.map { fingerprint(of: "\($0.number) \(password)".utf8) }
    }
}

/// What a team can tell a worker to do with a connector. The raw value is the last step of Connect's path.
public enum ConnectorAction: String, CaseIterable, Sendable { case pause, resume, stop, restart }
