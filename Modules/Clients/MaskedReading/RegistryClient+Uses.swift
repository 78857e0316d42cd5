// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RegistryClient
package import SchemaRegistry

extension RegistryClient {
    /// The versions that hold the schema which a topic's records name by an id; none unless the broker is certain.
    ///
    /// Each registry and each context counts its own ids. The wrong schema would show a masked value under another
    /// name, or hide a person from a search.
    /// - Parameter isLenient: Whether to trust the ids of an earlier release's link that no longer runs.
    package func uses(
        of id: SchemaID, in part: RecordPart, ofTopic topic: String, isLenient: Bool = false
    ) async throws -> [VersionKey] {
        try await uses(of: id, in: .default, asking: [("\(part)-of", topic), ("lenient", "\(isLenient)")])
    }
}
