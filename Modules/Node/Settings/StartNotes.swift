// SPDX-License-Identifier: Apache-2.0

/// What the reading of a process's settings leaves for its start, besides the values.
package struct StartNotes: Sendable, Equatable {
    /// A line for the log and for `--check`. It holds no secret.
    package struct Remark: Sendable, Equatable {
        package let text: String
        package let isWarning: Bool
    }

    package private(set) var remarks: [Remark] = []
    /// The passwords of the users that JAAS text or Bitnami's variables list, by name.
    package var passwords: [String: String] = [:]
    /// The address that the RPC and admin ports listen on, if it is not that of the first Kafka listener.
    package var rpcHost: String?
    /// Lines for `--check` about the defaults in which this node differs from one of the release before.
    package var changedDefaults: [String] = []

    package init() {}

    package mutating func remark(_ text: String, isWarning: Bool = false) {
        let remark = Remark(text: text, isWarning: isWarning)
        if !remarks.contains(remark) { remarks.append(remark) }
    }
}
