// SPDX-License-Identifier: Apache-2.0

/// The rules of a portal feature that take part in the core's decisions. Each has a default that adds nothing.
///
/// - SeeAlso: docs/contributing/decisions/0072-features.md
public protocol FeatureRules: Sendable {
    /// A few words for the heading of each of its types of notices.
    var noticeHeadlines: [NoticeType: String] { get }
    /// Those of its notices that say that something has stopped moving records. A metric counts them.
    var flowFailureNotices: [NoticeType] { get }
    /// Those of its rows, which take their places in the one numbered list.
    var migrations: [RowMigration] { get }

    /// Throws a `TenancyRefusal` if the change would harm the feature.
    func check(_ change: CoreChange, in rows: some Rows) throws
    /// Changes the feature's rows along with those of the core, in the same draft.
    func follow(_ event: CoreEvent, in draft: inout Draft) throws

    /// Runs before a person who signs in is given an account. It may change the address by which that is found.
    ///
    /// - Parameter email: The address of the account that the person has signed in to before.
    func recognize(_ person: inout ProviderPerson, knownAs email: String?, by rules: SignInRules, in draft: inout Draft)
        throws

    /// The accounts, by email, that it counts to an `Audience.followers` with this key.
    func followers(of key: String, in rows: some Rows) throws -> [String]

    /// The keys of the audiences of followers that it counts the account to.
    func keysFollowed(by account: Account, in rows: some Rows) throws -> [String]

    /// Whether a member of a notice's audience must neither see the notice nor get it by mail.
    func withholds(_ notice: Notice, from account: Account, in rows: some Rows) throws -> Bool

    /// What it moves between topics and other systems. Erasure, residency and lineage rely on this.
    ///
    /// - Parameter tenant: Nil for all tenants.
    func flows(of tenant: String?, in environment: String, rows: some Rows) throws -> [ConnectorFlow]
    /// The rows that `flows` reads.
    var flowRows: [any Row.Type] { get }

    /// The applications whose worker groups the derived ACLs close to the team's other applications.
    ///
    /// - Parameter candidates: The team's applications that have the storage topics of a worker.
    func protectedWorkers(
        of tenant: String, in environment: String, among candidates: Set<String>, rows: some Rows
    ) throws -> Set<String>
    /// The rows whose change makes the portal derive a team's ACLs again. Their ids begin with `ENVIRONMENT/TEAM`.
    var accessRows: [any Row.Type] { get }
}

extension FeatureRules {
    public var noticeHeadlines: [NoticeType: String] { [:] }
    public var flowFailureNotices: [NoticeType] { [] }
    public var migrations: [RowMigration] { [] }
    public var flowRows: [any Row.Type] { [] }
    public var accessRows: [any Row.Type] { [] }

    public func check(_ change: CoreChange, in rows: some Rows) throws {}

    public func follow(_ event: CoreEvent, in draft: inout Draft) throws {}

    public func recognize(
        _ person: inout ProviderPerson, knownAs email: String?, by rules: SignInRules, in draft: inout Draft
    ) throws {}

    public func followers(of key: String, in rows: some Rows) throws -> [String] { [] }

    public func keysFollowed(by account: Account, in rows: some Rows) throws -> [String] { [] }

    public func withholds(_ notice: Notice, from account: Account, in rows: some Rows) throws -> Bool { false }

    public func flows(of tenant: String?, in environment: String, rows: some Rows) throws -> [ConnectorFlow] { [] }

    public func protectedWorkers(
        of tenant: String, in environment: String, among candidates: Set<String>, rows: some Rows
    ) throws -> Set<String> { [] }
}

/// What a decision of the core is about to do.
public enum CoreChange: Sendable {
    /// Creates, changes or deletes it.
    case editApplication(ClientApplication, by: Account)
    /// Adds, replaces or ends a key.
    case editKeys(of: ClientApplication, by: Account)
    /// Gives a new key to a person or a pipeline.
    case handOutKey(of: ClientApplication)
    /// Gives it to another team.
    case handOver(ClientApplication)
    /// Deletes it, or begins its retirement.
    case removeTopic(OwnedTopic)
    /// Moves or deletes the offsets of a consumer group.
    case editGroup(String, environment: String)
    case enableAccount(Account)
    case deleteAccount(Account)
    /// A person is about to act. The refusal is a `CredentialRefusal`.
    case act(Account, SignInRules)
    /// Gives a role in a team to the provider's group of this name.
    case admitGroup(String)
}

/// What a decision of the core has done.
public enum CoreEvent: Sendable {
    case tenantDeleted(String)
    case accountDisabled(Account)
    case accountDeleted(Account)
    /// A team has given, changed or taken the role of the provider's group of this name.
    case groupRoleChanged(String)
}

/// A process without the portal's features, such as a lake worker, has tried a decision in which they take part.
package struct FeaturesUnknown: Error, CustomStringConvertible {
    package let description =
        "only the portal can decide this, because it depends on the rules of the portal's features"
}

extension Rows {
    package func checkWithFeatures(_ change: CoreChange) throws {
        for feature in try features { try feature.check(change, in: self) }
    }
}

extension Draft {
    mutating func tellFeatures(_ event: CoreEvent) throws {
        for feature in try features { try feature.follow(event, in: &self) }
    }
}
