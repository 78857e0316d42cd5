// SPDX-License-Identifier: Apache-2.0

// Commands of every kind read files, so all files of the tool see that module.
@_exported public import TextFiles

extension TextFile {
    /// Reads a file that the command line names.
    ///
    /// - Parameter path: `-` is standard input.
    package init(_ path: String, in context: CommandEnvironment) throws {
        do {
            if path == "-" {
                try self.init(reading: context.input(), named: "standard input")
            } else {
                try self.init(path: path)
            }
        } catch { throw Failure(error) }
    }
}

extension Failure {
    package init(_ error: InputError) { self = .usage("\(error)", advice: error.advice) }
}
