// SPDX-License-Identifier: Apache-2.0

/// Writes commands of the tool for the cluster that a page shows.
struct ClusterCommands: Sendable {
    /// As the request names it.
    let environment: String?
    /// Nil if the portal has only one cluster. With several, the operator's profile may name another one.
    let addresses: String?

    func aimed(_ command: String) -> String {
        guard let addresses, !command.contains("--cluster") else { return command }
        return command.replacing("myelin ", with: "myelin --cluster \(addresses) ")
    }
}
