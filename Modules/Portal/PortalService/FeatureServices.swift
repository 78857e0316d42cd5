// SPDX-License-Identifier: Apache-2.0

package import Settings
package import Transport

/// The services of a portal feature. Its routes, pages and jobs get them as `service[TheirType.self]`.
package protocol FeatureServices: Sendable {
    /// Where the search finds its rows. Among equal matches, they come after the core's.
    static var searchSources: [SearchSource.Factory] { get }

    /// The kinds of its rows that change what the usage means. A change of one ends the rest of `QuietUsage`.
    var usageRowKinds: [String] { get }
    /// Checks the bearer tokens that the portal has not issued.
    var tokenVerifier: (any TokenVerifier)? { get }

    /// Throws what `init` would throw for these settings, so that `--check` finds it before a restart.
    static func check(_ settings: BrokerSettings) throws

    /// Runs once, when the core's services exist. It takes those that it needs, and must not keep `core`.
    ///
    /// - Throws: If the feature cannot work with `core.settings`. The portal then does not start.
    init(core: SelfService) throws

    /// Opens a port of the feature's own, before the portal is ready. The portal shuts it down first when it stops.
    ///
    /// - Parameter tls: Has the portal's certificate; nil if there is none.
    func listen(on host: String, tls: TLSContext?, core: SelfService) async throws -> (any FeatureListener)?
}

extension FeatureServices {
    package static var searchSources: [SearchSource.Factory] { [] }

    package static func check(_ settings: BrokerSettings) throws {}

    package var usageRowKinds: [String] { [] }
    package var tokenVerifier: (any TokenVerifier)? { nil }

    package func listen(on host: String, tls: TLSContext?, core: SelfService) async throws -> (any FeatureListener)? {
        nil
    }
}
