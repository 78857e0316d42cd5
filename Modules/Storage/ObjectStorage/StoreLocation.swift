// SPDX-License-Identifier: Apache-2.0

internal import Foundation
internal import Transport

/// The value of `myelin.store.url`.
public enum StoreLocation: Hashable, Sendable, CustomStringConvertible {
    case folder(String)
    /// The prefix is empty or ends with `/`.
    case bucket(String, prefix: String)

    /// Returns nil unless `url` is `s3://BUCKET/PREFIX` or `file:///FOLDER`.
    public init?(_ url: String) {
        // As in the AWS CLI, each character of a prefix stands for itself, also `%`, `?` and `#`.
        let kept = CharacterSet.alphanumerics.union(CharacterSet(charactersIn: "-._~:/"))
        guard
            let parsed = url.addingPercentEncoding(withAllowedCharacters: kept).flatMap({ URLComponents(string: $0) }),
            let host = parsed.encodedHost, parsed.port == nil
        else { return nil }
        let parts = parsed.path.split(separator: "/")
        switch parsed.scheme?.lowercased() {
        case "file":
            guard host.isEmpty, !parts.isEmpty else { return nil }
            let path = "/" + parts.joined(separator: "/")
            self = .folder(path.percentDecoded ?? path)
        case "s3":
            guard !host.isEmpty, !host.contains("%"),
                !(parts + [host[...]]).contains(where: { $0 == "." || $0 == ".." })
            else { return nil }
            self = .bucket(host, prefix: parts.map { "\($0)/" }.joined())
        default: return nil
        }
    }

    /// The URL, in the same spelling however it was typed.
    public var description: String {
        switch self {
        case .folder(let path): "file://\(path)"
        case .bucket(let bucket, let prefix): "s3://" + "\(bucket)/\(prefix)".dropLast()
        }
    }
}
