// SPDX-License-Identifier: Apache-2.0

/// Where a secret is, so that it need not be in a declarative file or on the command line.
package enum SecretSource: Sendable {
    case variable(String)
    case file(String)

    /// Reads `{env: NAME}` or `{file: PATH}`.
    package init(_ value: FileValue, _ name: String) throws {
        let fields = value.isMapping ? try value.fields("a secret", ["env", "file"]) : [:]
        guard let (kind, source) = fields.first, fields.count == 1 else {
            throw value.wrong("'\(name)' has to say where the secret is", advice: "Write {env: NAME} or {file: PATH}.")
        }
        self = kind == "env" ? .variable(try source.text(kind)) : .file(try source.path(kind))
    }

    /// All its lines, as a private key has several. No error names the source, which may be the secret by mistake.
    package func read(for name: String, in context: CommandEnvironment) throws -> String {
        var text: String
        let fault: String
        switch self {
        case .variable(let variable):
            text = context.environment[variable] ?? ""
            fault = "the environment variable for '\(name)' is empty or not set"
        case .file(let path):
            text = (try? TextFile(path, in: context).text) ?? ""
            fault = "the file for '\(name)' is empty or cannot be read"
        }
        while text.last?.isNewline == true { text.removeLast() }
        guard !text.isEmpty else { throw Failure.usage(fault) }
        return text
    }
}
