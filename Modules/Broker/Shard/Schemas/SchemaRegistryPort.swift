// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import SchemaRegistry
internal import Synchronization
public import Transport

/// What a broker needs of the schema registry that runs in its process. Any thread may call it.
public protocol SchemaRegistryPort: Sendable {
    /// What the registry has read of `_schemas`, usually milliseconds behind; nil until it has read the topic once.
    var image: RegistryImage? { get }

    /// Changes whenever `image` does, and costs one atomic load.
    var generation: Int { get }

    /// Where clients reach the REST API.
    var url: String { get }

    /// An image with every change that was acknowledged before this call.
    ///
    /// - Throws: after a few seconds, when `_schemas` cannot be read.
    func latestImage() async throws -> RegistryImage

    /// Answers a request of the REST API for a client that has proved its identity already.
    func answer(_ request: HTTPRequest, from client: ClientIdentity) async -> HTTPResponse
}

/// Holds the registry, which starts after the broker because it reads `_schemas` as a client.
package final class SchemaRegistrySlot: Sendable {
    private let held = Mutex<(any SchemaRegistryPort)?>(nil)

    package var port: (any SchemaRegistryPort)? {
        get { held.withLock { $0 } }
        set { held.withLock { $0 = newValue } }
    }
}
