// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
import Primitives
// Every command throws a `Failure` and writes to the `Console`, so all files of the tool see that module.
@_exported public import ToolRecords
package import WireProtocol

extension Failure {
    /// - Parameters:
    ///   - name: The name of the thing that the error is about.
    ///   - subject: Prefixed to the message, unless the message already contains `name`.
    package init(_ error: RPCError, name: String, subject: String) {
        let message = error.message.contains(name) ? error.message : "\(subject): \(error.message)"
        self.init(message, advice: error.remedy.isEmpty ? [] : [error.remedy])
    }

    package init(_ error: RPCError) {
        self.init(error.message, advice: error.remedy.isEmpty ? [] : [error.remedy])
    }

    package init(_ error: ClientError) {
        let advice =
            if case .damaged(let partition, let next) = error.reason {
                "Skip it with --from \(next) --partitions \(partition.partition)."
            } else {
                error.remedy
            }
        self.init(error.message, advice: advice.isEmpty ? [] : [advice])
    }
}

/// The result is printed and complete, but reports a problem.
package struct UnhealthyResult: Error {
    package init() {}
}

/// The result is printed and complete, and there is something to do.
package struct ChangesFound: Error {
    package init() {}
}
