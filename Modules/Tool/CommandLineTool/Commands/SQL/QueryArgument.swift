// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Text

/// A SQL query, on the command line or in a file.
struct QueryArgument: ParsableArguments {
    @Argument(help: "The query.")
    var query: String?

    @Option(
        help: ArgumentHelp("Reads the query from a file; - is standard input.", valueName: "file"), completion: .file())
    var file: String?

    func validate() throws {
        guard (query == nil) != (file == nil) else {
            throw ValidationError("give either a query, in quotes, or --file")
        }
    }

    func text(in context: CommandEnvironment) throws -> String { try query ?? TextFile(file ?? "-", in: context).text }
}
