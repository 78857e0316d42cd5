// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Tenancy

extension TopicAccess: Provisionable {
    package func apply(to environment: ClusterEnvironment) async throws {
        let rule = Admin.AccessRule("topic", topic, "literal", for: "User:\(application)", operation.rawValue)
        if state == .removing {
            try await environment.admin.alterAccess(removing: [rule])
        } else {
            try await environment.admin.alterAccess(adding: [rule])
        }
    }
}
