// SPDX-License-Identifier: Apache-2.0

package import Text

/// What files declare for one feature of the portal. `plan`, `apply` and `export` handle it beside the core's kinds.
package protocol DeclaredFeature: Sendable {
    /// What the portal has of the feature for one tenant.
    associatedtype Known: KnownFeature

    /// The keys of its lists in a file.
    static var sections: [String] { get }
    static var stage: DeclaredStage { get }

    init()
    /// Adds what one file declares.
    mutating func read(_ file: FileSections, noting failures: inout Failures)
    var items: [DeclaredItem] { get }

    static func known(of tenant: String, in environment: String, at portal: PortalSession) async throws -> Known
    /// `comparison.known(Self.self, of:)` has what the portal has.
    func changes(in comparison: Comparison, noting failures: inout Failures) -> [Change]
    /// What `--prune` removes of a tenant that is listed at `place`. By default that is nothing.
    func removals(of tenant: String, at place: String, in comparison: Comparison) throws -> [Change]

    /// Removes what a standalone node cannot create while it starts. By default that is nothing.
    ///
    /// - Returns: The applications that the removed things would have brought.
    mutating func skipAtStart() -> [String]
    /// Removes its references to applications that were skipped at the start and do not exist. By default it has none.
    mutating func forget(applications: Set<String>)
}

extension DeclaredFeature {
    package func removals(of tenant: String, at place: String, in comparison: Comparison) throws -> [Change] { [] }
    package mutating func skipAtStart() -> [String] { [] }
    package mutating func forget(applications: Set<String>) {}
}

/// What the portal has of a feature for one tenant.
package protocol KnownFeature: Sendable {
    /// The `Change.subject` of each thing.
    var subjects: [String] { get }
    /// What its things bring along, so that no file declares it.
    var impliedApplications: [String] { get }
    var impliedTopics: [String] { get }
    /// The items of a list in an export; none if the list is another feature's.
    func declarations(in section: String) -> [JSONValue]
}

/// Where a feature's things stand among the core's, in a plan and in an export.
package enum DeclaredStage: Sendable {
    case afterProducts, afterAccess
}

/// One thing that a file declares.
package struct DeclaredItem {
    /// That of its `Change`.
    let subject: String
    /// How an error calls it. No two items may have the same name.
    let name: String
    let tenant: String
    let place: String

    package init(subject: String, name: String, tenant: String, place: String) {
        self.subject = subject
        self.name = name
        self.tenant = tenant
        self.place = place
    }
}

/// The lists of one file.
package struct FileSections {
    let lists: [String: FileValue]

    /// The valid items of a list.
    package func items<Item>(
        _ name: String, noting failures: inout Failures, _ read: (FileValue) throws -> Item
    ) -> [Item] {
        let items = failures.attempt { try lists[name]?.list(name) } ?? []
        return failures.each(of: items, read)
    }
}

extension Comparison {
    /// Nil if the account belongs to no such tenant.
    package func known<Feature: DeclaredFeature>(_ feature: Feature.Type, of tenant: String) -> Feature.Known? {
        known.tenants[tenant]?.features.lazy.compactMap { $0.known as? Feature.Known }.first
    }

    /// The subjects of the changes by which a tenant gets a topic, or access to it.
    package func subjects(giving tenant: String, topic: String) -> [String] {
        let access = declared.access.filter { $0.application.tenant == tenant && $0.topic == topic }
        return ["topic \(topic)"] + access.map { "\($0)" }
    }

    /// Nil in a plan, which reads no secrets.
    package func secret(_ name: String, from source: SecretSource, at place: String) throws -> String? {
        do {
            return try secretsContext.map { try source.read(for: name, in: $0) }
        } catch let failure as Failure {
            throw Failure.usage("\(place): \(failure.message)")
        }
    }

    /// What the portal has for all tenants that the files name, in no order.
    package func allKnown<Feature: DeclaredFeature>(_ feature: Feature.Type) -> [Feature.Known] {
        known.tenants.keys.compactMap { known(feature, of: $0) }
    }
}
