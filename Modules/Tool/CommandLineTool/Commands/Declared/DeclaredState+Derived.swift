// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI
import Primitives

extension DeclaredState {
    struct Derived {
        let name: ApplicationName
        let query: String
        let key: String?
        /// Nil if groups never expire.
        let keep: (text: String, milliseconds: Int64)?
        let isAnonymous: Bool
        let place: String
        /// The words of the query, in the form of `plain`.
        private let words: Set<String>

        var topic: String { "\(name)" }
        var subject: String { "derived topic \(name)" }

        init(_ value: FileValue) throws {
            let (text, fields) = try value.item("a derived topic", ["query", "key", "keep", "anonymous"])
            guard let name = ApplicationName(text) else {
                throw value.wrong("derived topic '\(text)' lacks its tenant", advice: "Write it as payments.\(text).")
            }
            guard let query = try fields["query"]?.lines("query") else {
                throw value.wrong("a derived topic lacks 'query'")
            }
            self.name = name
            self.query = query.trimmingCharacters(in: .whitespacesAndNewlines)
            key = try fields["key"].flatMap { $0.isNull ? nil : try $0.text("key") }
            keep = try fields["keep"].flatMap { field in
                guard !field.isNull, case let text = try field.text("keep"), text != DerivedAggregateView.forever else {
                    return nil
                }
                do { return (text, try DurationText.read(text)) } catch { throw field.wrong("'keep' \(error)") }
            }
            isAnonymous = try fields["anonymous"]?.flag("anonymous") ?? false
            place = value.place
            let names = query.split { !($0.isLetter || $0.isNumber || "._-\"".contains($0)) }
            words = Set(names.map { Self.plain(String($0)) })
        }

        /// Whether the query seems to read a topic or table, or its current state. The tool cannot parse SQL, so this
        /// only decides the order of changes.
        func mentions(_ table: String) -> Bool {
            words.contains(Self.plain(table)) || words.contains(Self.plain(table) + "_current")
        }

        /// What a topic's name and the name of its table have in common.
        private static func plain(_ name: String) -> String {
            String(name.lowercased().filter { $0 != "\"" }.map { ".-".contains($0) ? "_" : $0 })
        }
    }

    func derived(named topic: String) -> Derived? { derivedTopics.first { $0.topic == topic } }
}
