// SPDX-License-Identifier: Apache-2.0

/// How the tool ends; docs/reference/cli.md lists the numbers.
package enum ExitStatus: Int32, Sendable {
    case success = 0
    /// The operation failed, or a check found a problem.
    case failure = 1
    /// The command line is wrong; nothing was done.
    case usage = 2
    /// `plan` has found changes.
    case changes = 3
    /// 128 + SIGINT, as shells count.
    case interrupted = 130
}

/// Why a command could not do its work: one sentence, and what to do next.
package struct Failure: Error, Equatable {
    package let message: String
    /// Sentences or commands, each on a line of its own.
    package let advice: [String]
    package let status: ExitStatus

    package init(_ message: String, advice: [String] = [], status: ExitStatus = .failure) {
        self.message = message
        self.advice = advice
        self.status = status
    }

    /// The command line asks for something impossible.
    package static func usage(_ message: String, advice: [String] = []) -> Failure {
        Failure(message, advice: advice, status: .usage)
    }
}
