// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import SchemaRegistry

/// `subject`, `subject:3` or `subject:latest` on the command line.
struct VersionName: ExpressibleByArgument, Sendable {
    static var defaultCompletionKind: CompletionKind { .subjects }

    let subject: SubjectName
    /// nil where none is named; may be `SchemaVersion.latest`.
    let number: Int32?

    init(_ subject: SubjectName, _ number: Int32? = nil) { (self.subject, self.number) = (subject, number) }

    init?(argument: String) {
        let colon = argument.lastIndex(of: ":") ?? argument.startIndex
        let (subject, tail) = (SubjectName(String(argument[..<colon])), argument[colon...].dropFirst().lowercased())
        // The colons of a context, as in ":.staging:1", separate no version.
        if !subject.isContext, let number = tail == "latest" ? SchemaVersion.latest : Int32(tail) {
            guard number > 0 || number == SchemaVersion.latest else { return nil }
            self.init(subject, number)
        } else {
            guard !SubjectName(argument).isContext else { return nil }
            self.init(SubjectName(argument))
        }
    }

    var key: VersionKey { VersionKey(subject, number ?? SchemaVersion.latest) }
}

extension SchemaVersion {
    /// As the command line takes it: `orders-value:3`.
    var name: String { "\(subject):\(number)" }
}

/// One of the registry's words, in any letter case and with hyphens or underscores.
struct RegistryWord<Word: CaseIterable & RawRepresentable<String> & Sendable>: ExpressibleByArgument, Sendable {
    static var allValueStrings: [String] { Word.allCases.map { $0.rawValue.lowercased() } }
    static var defaultCompletionKind: CompletionKind { .list(allValueStrings) }

    let value: Word

    init?(argument: String) {
        guard let value = Word(rawValue: argument.uppercased().replacing("-", with: "_")) else { return nil }
        self.value = value
    }
}

extension SchemaFormat {
    var title: String {
        switch self {
        case .avro: "Avro"
        case .json: "JSON Schema"
        case .protobuf: "Protobuf"
        }
    }
}

extension SubjectName {
    /// For sentences about configs and modes, which contexts have too.
    var title: String {
        guard isContext else { return "subject \(self)" }
        return context == .default ? "the default context" : "context \(context)"
    }
}
