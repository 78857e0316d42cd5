// SPDX-License-Identifier: Apache-2.0

extension SelfService {
    /// The health of each environment, from memory. Every account may see it.
    package var health: [ClusterHealth] { environments.map(\.health) }
}
