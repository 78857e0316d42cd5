// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import CShims
import Foundation

/// The life of a server process around its command: signals, parsing, errors, exit status.
package enum Program {
    /// Parses the command line, runs the command that it names, and ends the process.
    ///
    /// The exit status is 0 after an orderly stop, help or version. It is 2, with one line on stderr, after an error.
    package static func run<Command: ParsableCommand>(_ root: Command.Type) async -> Never {
        // A client that disconnects during a response must not kill the process.
        signal(SIGPIPE, SIG_IGN)
        // Nothing fails over until the ports close. An operator who sets the variable accepts that wait.
        if ProcessInfo.processInfo.environment["SWIFT_BACKTRACE", default: ""].isEmpty { myelin_exit_at_trap() }
        do {
            var command = try root.parseAsRoot()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch {
            exit(report(error, of: root))
        }
        exit(0)
    }

    private static func report<Command: ParsableCommand>(_ error: any Error, of root: Command.Type) -> Int32 {
        if root.exitCode(for: error) == .success {
            print(root.fullMessage(for: error))
            return 0
        }
        let name = root.configuration.commandName ?? "myelin"
        FileHandle.standardError.write(Data("\(name): \(root.message(for: error))\n".utf8))
        return 2
    }
}
