// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// Who writes and who reads a topic, as the brokers have seen it. The topic's page draws it.
    static let lineage = Subject(
        routes: \.lineageRoutes)
}
