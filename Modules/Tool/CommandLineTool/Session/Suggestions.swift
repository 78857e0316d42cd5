// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

// Adds the connection options to suggested commands, so that a pasted suggestion goes to the same cluster.

extension ConnectionOptions {
    /// `text` with these options inserted after each `myelin` that starts a command, unless it has `--cluster` already.
    func repeated(in text: String) -> String {
        guard let given, let tool = RunningTool.current, !text.contains("--cluster") else { return text }
        return tool.commandNames().reduce(text) { $0.replacing("myelin \($1)", with: "myelin \(given) \($1)") }
    }

    /// The options given on the command line, quoted for a shell; nil if there were none.
    private var given: String? {
        let login = loginOptions.given
        let options = [
            ("cluster", cluster), ("profile", profile), ("login", login.user), ("ca", login.ca),
            ("certificate", login.certificate),
        ]
        let words = options.compactMap { name, value in value.map { "--\(name) \($0.quoted)" } }
        return words.isEmpty ? nil : words.joined(separator: " ")
    }
}

extension Failure {
    /// The failure with the connection options added to the commands that it suggests.
    func repeating(_ connection: ConnectionOptions) -> Failure {
        Failure(
            connection.repeated(in: message), advice: advice.map { connection.repeated(in: $0) }, status: status)
    }
}

extension String {
    /// The string as one shell word, quoted if necessary.
    var quoted: String {
        let isPlain = allSatisfy { $0.isLetter || $0.isNumber || ".:,-_/=@".contains($0) }
        return isPlain ? self : "'" + replacing("'", with: "'\\''") + "'"
    }
}
