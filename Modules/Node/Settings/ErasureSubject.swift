// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Where the records of a topic name the person that they are about.
public enum ErasureSubject: SettingReadable, Hashable, CustomStringConvertible {
    /// The topic does not say, so its records cannot be erased.
    case unnamed
    case key
    case header(String)
    /// The path of a field of the decoded record, written like a masked field.
    case field(String)

    /// Where the records of a derived topic name the people that they were made from.
    public static let stampHeader = header(stampHeaderName)
    public static let stampHeaderName = "myelin.subject"

    public static func read(_ text: String?) -> ErasureSubject? {
        let parts = (text ?? "").split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            .map(\.trimmingSpaces)
        switch (parts[0].lowercased(), parts.dropFirst().first) {
        case ("", nil): return .unnamed
        case ("key", nil): return .key
        case ("header", let name?) where !name.isEmpty: return .header(name)
        case ("field", let path?) where !path.isEmpty: return .field(path)
        default: return nil
        }
    }

    public var description: String {
        switch self {
        case .unnamed: ""
        case .key: "key"
        case .header(let name): "header:\(name)"
        case .field(let path): "field:\(path)"
        }
    }
}
