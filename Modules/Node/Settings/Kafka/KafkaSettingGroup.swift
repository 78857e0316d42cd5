// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Settings of Kafka that Myelin does not read, all for the same reason.
package struct KafkaSettingGroup: Sendable {
    /// The values that Myelin satisfies without reading the setting.
    package enum Values: Hashable, Sendable {
        case all
        /// In upper or lower case.
        case words([String])
        case numbers(ClosedRange<Int64>)
        /// A list that has at least these elements.
        case including([String])

        static let empty = words([""])
        static let unlimited = numbers(Int64.max...Int64.max)

        func contains(_ value: String) -> Bool {
            let text = value.trimmingSpaces.lowercased()
            return switch self {
            case .all: true
            case .words(let words): words.contains { $0.lowercased() == text }
            case .numbers(let range): Int64(text).map { range.contains($0) } ?? false
            case .including(let elements): Set([String].split(text)).isSuperset(of: elements)
            }
        }
    }

    /// A name that ends with `.*` stands for a family: all names with that beginning.
    package let names: [String]
    package let accepted: Values
    /// What Myelin does, whatever the value is.
    package let reason: String
    /// What to do in place of a value that is not accepted.
    package let advice: String?

    package var explanation: String { advice.map { "\(reason) \($0)" } ?? reason }

    /// - Parameter names: Separated by white space.
    init(_ names: String, only accepted: Values = .all, because reason: String, advice: String? = nil) {
        self.names = KafkaSettings.words(names)
        self.accepted = accepted
        self.reason = reason
        self.advice = advice
    }
}
