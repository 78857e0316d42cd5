// SPDX-License-Identifier: Apache-2.0

/// All that the reading of settings knows of the world.
package struct SettingsInput {
    package enum Role: Sendable {
        case standalone
        /// A broker or a controller.
        case clusterNode
        /// A portal or a lake worker, which has no counterpart in Kafka.
        case service
    }

    let role: Role
    let flags: [String: String]
    let environment: [String: String]
    /// The file of `--config`.
    let path: String?
    /// Returns the text of a file.
    let read: (_ path: String) throws -> String

    package init(
        role: Role, flags: [String: String], environment: [String: String], path: String?,
        read: @escaping (_ path: String) throws -> String
    ) {
        self.role = role
        self.flags = flags
        self.environment = environment
        self.path = path
        self.read = read
    }
}
