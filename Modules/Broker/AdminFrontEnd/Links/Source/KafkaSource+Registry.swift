// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import HTTPCalls
internal import KafkaClient
internal import RegistryClient
internal import Text
internal import Transport

extension KafkaSource {
    /// Outlives the clients, which each round makes anew, and lets links to one registry keep its pauses together.
    private static let retrier = Retrier()

    /// The registry of a source: the one in the client's properties, or else Myelin's own.
    func schemaRegistry() async throws -> RegistryClient? {
        let properties = cluster.properties
        let locations = try properties.registryURLs.map { url in
            guard let location = HTTPLocation(url) else {
                // The text may hold a password.
                throw RemoteFault(.misconfigured, "schema.registry.url must list addresses such as https://HOST:PORT")
            }
            return location
        }
        guard let first = locations.first else {
            return try await cluster.isMyelin() ? RegistryClient { try await cluster.call(Admin.registry, $0) } : nil
        }
        let authorization =
            try properties.filled("bearer.auth.token").map { "Bearer \($0)" }
            ?? properties.registryUserInfo().map { "Basic \(Base64.encode($0.utf8))" }
        let tls = locations.contains(where: \.usesTLS) ? try properties.registryTLS().map { try TLSContext($0) } : nil
        return RegistryClient(
            first, or: Array(locations.dropFirst()), authorization: authorization, tls: tls, retrier: Self.retrier)
    }
}
