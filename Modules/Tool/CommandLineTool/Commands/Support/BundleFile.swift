// SPDX-License-Identifier: Apache-2.0

import Foundation
import Text

/// What one part of a support bundle has found, before it is cleaned and cut.
struct BundleContent: Sendable {
    enum Body: Sendable {
        case document(JSONValue)
        case lines([String])
    }

    /// Nil if nothing could be collected.
    var body: Body?
    /// Why something is missing.
    var reasons: [String] = []
}

/// One file of a support bundle. All that goes into the archive passes through its initializer.
package struct BundleFile: Sendable {
    /// Fields in which people write about the subject of an erasure, or which name the person who has ordered it.
    private static let personalFields: Set = ["reference", "orderedBy"]
    private static let reasonCountMax = 10

    let name: String
    private(set) var bytes: [UInt8]?
    private(set) var reasons: [String]
    var milliseconds: Int64 = 0

    var status: String { bytes == nil ? "missing" : reasons.isEmpty ? "complete" : "partial" }

    init(_ name: String, _ content: BundleContent, byteCountMax: Int) {
        self.name = name
        reasons = []
        var errors: [String] = []
        switch content.body {
        case .document(let document)?:
            for countMax in [20_000, 5_000, 1_000, 100, 10, 0] {
                var cleaner = Cleaner(countMax: countMax)
                let text = cleaner.clean(document).json + "\n"
                guard text.utf8.count <= byteCountMax || countMax == 0 else { continue }
                if cleaner.hasCut { reasons = ["its lists end after \(countMax) entries, to limit its size"] }
                (bytes, errors) = (Array(text.utf8), cleaner.errors)
                break
            }
        case .lines(let lines)?:
            var kept: [UInt8] = []
            for line in lines.lazy.map(Self.withoutLogins) {
                guard kept.count + line.utf8.count < byteCountMax else {
                    reasons = ["it ends after \(byteCountMax) bytes"]
                    break
                }
                kept += (line + "\n").utf8
            }
            bytes = kept
        case nil: break
        }
        for reason in content.reasons + errors where reasons.count < Self.reasonCountMax {
            let clean = String(Self.withoutLogins(reason).prefix(500))
            if !reasons.contains(clean) { reasons.append(clean) }
        }
    }

    /// Hides the user, the password and the query of each URL. Nodes hide their settings of the type password, but a
    /// setting of another type may hold such a URL, and a finding may quote it.
    package static func withoutLogins(_ text: String) -> String {
        guard text.contains("://") else { return text }
        let hidden = "(hidden)"
        return text.replacing(#/[A-Za-z0-9+.-]{0,30}://[^ @?]*[@?][^ ]*/#) { match in
            guard var url = URLComponents(string: String(match.output)) else { return hidden }
            // A password with a slash or a question mark makes its rest look like a later part of the URL.
            let later = [url.percentEncodedPath, url.percentEncodedQuery, url.percentEncodedFragment]
            guard !later.contains(where: { $0?.contains("@") == true }) else { return hidden }
            if url.percentEncodedUser != nil { (url.user, url.password) = (hidden, nil) }
            if url.percentEncodedQuery != nil { (url.query, url.fragment) = (hidden, nil) }
            return url.string ?? hidden
        }
    }

    private struct Cleaner {
        let countMax: Int
        var hasCut = false
        /// The messages of the items that have an `error`, such as the brokers that did not answer.
        var errors: [String] = []

        mutating func clean(_ value: JSONValue) -> JSONValue {
            switch value {
            case .null, .boolean, .number: return value
            case .string(let text): return .string(withoutLogins(text))
            case .array(let elements):
                if elements.count > countMax { hasCut = true }
                return .array(elements.prefix(countMax).map { clean($0) })
            case .object(let members):
                if let message = value["error"]?["message"]?.stringValue, errors.count < reasonCountMax,
                    !errors.contains(message)
                {
                    errors.append(message)
                }
                return .object(
                    members.filter { !personalFields.contains($0.name) }.map { JSONMember($0.name, clean($0.value)) })
            }
        }
    }
}
