// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry

/// Selects the subjects of one context, or of all, whose names begin with a text.
struct SubjectPrefix {
    /// Stands for every context.
    static let everywhere = ":*:"

    /// Nil means every context.
    private let context: ContextName?
    private let name: String
    /// What the qualified names of the selected subjects begin with.
    let qualifiedPrefixes: [String]

    init(_ text: String, in context: ContextName) {
        let isEverywhere = text.hasPrefix(Self.everywhere)
        let start = SubjectName(isEverywhere ? String(text.dropFirst(Self.everywhere.count)) : text, in: context)
        (self.context, name) = (isEverywhere ? nil : start.context, start.name)
        qualifiedPrefixes = isEverywhere ? [start.name, ":."] : [start.rawValue]
    }

    func selects(_ subject: SubjectName) -> Bool {
        (context == nil || subject.context == context) && subject.name.utf8.starts(with: name.utf8)
    }
}
