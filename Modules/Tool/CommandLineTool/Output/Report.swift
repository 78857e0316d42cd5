// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
package import Text

/// The forms that a result is printed in.
package enum OutputFormat: String, CaseIterable, ExpressibleByArgument, Sendable {
    case table, json, yaml
}

/// A result: lines for people, a document for programs.
package protocol Report {
    /// Field names are a promise: docs/reference/cli.md lists them.
    var document: JSONValue { get }
    func lines(on terminal: Terminal) -> [String]
}

/// A sentence that says what was done.
package struct Sentence: Report {
    package let text: String
    package let document: JSONValue

    package init(_ text: String, _ document: JSONValue) {
        self.text = text
        self.document = document
    }

    package func lines(on terminal: Terminal) -> [String] { [text.printable] }
}
