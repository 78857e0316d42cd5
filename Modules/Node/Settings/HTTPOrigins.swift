// SPDX-License-Identifier: Apache-2.0

let topicHTTPSettings: [TopicSetting] = [.httpOrigins]

extension TopicSetting {
    public static let httpOrigins = TopicKey<HTTPOrigins>(
        "myelin.http.origins", .list, default: "", .httpOrigins, link: .behaviour,
        meaning: "Sites whose pages may write and read the topic over HTTP (CORS), such as https://shop.example, and "
            + "the DNS names of CloudEvents senders that ask for consent. * allows all. A caller still has to log in.")
}

/// The web sites and CloudEvents senders from which a topic takes events.
public struct HTTPOrigins: SettingReadable {
    /// Browsers leave these out of an origin.
    private static let defaultPorts = ["http://": ":80", "https://": ":443"]

    private let entries: Set<String>

    public init(_ entries: [String] = []) { self.entries = Set(entries.map(Self.canonical)) }

    public static func read(_ text: String?) -> HTTPOrigins? { [String].read(text).map { HTTPOrigins($0) } }

    /// Whether `entry` is `*`, a DNS name, or `SCHEME://HOST[:PORT]` without a path.
    public static func isValid(_ entry: String) -> Bool {
        let parts = canonical(entry).split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
        let punctuation = parts.count == 1 ? ".-" : ".-_:[]"
        let isWellFormed = parts.allSatisfy { part in
            !part.isEmpty && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || punctuation.contains($0)) }
        }
        // Any site can make a frame whose origin is `null`.
        return entry == "*" || isWellFormed && parts != ["null"]
    }

    public func allows(_ origin: String) -> Bool { entries.contains("*") || entries.contains(origin.lowercased()) }

    /// The entry as a browser sends it.
    private static func canonical(_ entry: String) -> String {
        let text = entry.dropLast(entry.hasSuffix("/") ? 1 : 0).lowercased()
        let port = defaultPorts.first { text.hasPrefix($0.key) && text.hasSuffix($0.value) }?.value
        return String(text.dropLast(port?.count ?? 0))
    }
}
