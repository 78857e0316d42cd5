// SPDX-License-Identifier: Apache-2.0

import CommandLineTool

/// Protects option values that begin with a dash, such as a record's key or a topic id of an earlier release.
///
/// The parser looks for the root command's options before it knows which options of the subcommand take a value. It
/// would therefore read `--key -foo` as a group of short options that includes `-o`.
enum DashedValues {
    /// The arguments, with each such value attached to its option: `--key=-foo`.
    static func attached(in arguments: [String]) -> [String] {
        var result: [String] = []
        var rest = arguments[...]
        while let word = rest.first, word != "--" {
            rest.removeFirst()
            if let option = result.last, option.hasPrefix("--"), !option.contains("="),
                onlyResemblesOutputOption(word, before: rest.first)
            {
                result[result.count - 1] = "\(option)=\(word)"
            } else {
                result.append(word)
            }
        }
        return result + rest
    }

    private static func onlyResemblesOutputOption(_ word: String, before next: String?) -> Bool {
        guard word.hasPrefix("-"), !word.hasPrefix("--"), word.contains("o") else { return false }
        // A real group of short options, such as `-yo json`, is followed by the format.
        let isOutputOption = word == "-o" || word.hasPrefix("-o=") || next.flatMap(OutputFormat.init(rawValue:)) != nil
        return !isOutputOption
    }
}
