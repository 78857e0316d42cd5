// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Primitives

/// The one parser of sets of partitions, for the tool and the portal: `0`, `0,3`, `2-5` or a mixture.
package enum TypedPartitions {
    /// - Parameter countMax: The most partitions that the text may name, so that a typo cannot exhaust the memory.
    /// - Returns: The partitions in ascending order, each once; nil if the text is not such a set.
    package static func read(_ text: String, countMax: Int) -> [Int32]? {
        var numbers: [Int32] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let ends = part.split(separator: "-", omittingEmptySubsequences: false).map { Int32($0) }
            guard let first = ends.first ?? nil, let last = ends.last ?? nil, ends.count <= 2, first >= 0,
                first <= last, Int(last) - Int(first) < countMax - numbers.count
            else { return nil }
            numbers += first...last
        }
        return Set(numbers).sorted()
    }
}

extension Admin.OffsetTarget {
    /// Marks a number as an offset where it could also be a time.
    private static let offsetPrefix = "offset:"

    /// Reads the targets that are not times: `earliest`, `latest`, `current`, `1200`, `offset:1200`, `+1` and `-10`.
    package init?(position text: String) {
        self.init()
        let word = text.lowercased()
        switch word {
        case "earliest", "beginning": kind = .earliest
        case "latest", "end": kind = .latest
        case "current": kind = .current
        default:
            if word.hasPrefix("+") || word.hasPrefix("-") {
                guard let count = Int64(word) else { return nil }
                (kind, shiftBy) = (.shiftBy, count)
            } else {
                guard let number = Int64(word.trimmingPrefix(Self.offsetPrefix)), number >= 0 else { return nil }
                (kind, offset) = (.offset, Offset(number))
            }
        }
    }

    /// Why a typed target is refused, as the rest of a sentence; nil if it is clear.
    ///
    /// An offset beyond the log moves a group to the end, so `20271231` or epoch seconds would skip the backlog.
    /// - Parameter reached: The offsets to which the reset would move the group.
    package func doubt(typedAs text: String, reaching reached: [Int64], at now: Timestamp) -> String? {
        let word = text.filter { !$0.isWhitespace }
        guard kind == .offset, word.first?.isNumber == true, reached.allSatisfy({ $0 < offset.rawValue }),
            let meant = try? TypedTime(word, at: now).start
        else { return nil }
        return "is beyond the last offset, and could mean '\(Moment(meant).text)' or 'latest'"
    }

    /// The target as the portal's API takes it.
    package var text: String {
        switch kind {
        case .earliest: "earliest"
        case .latest: "latest"
        case .current: "current"
        case .offset: "\(Self.offsetPrefix)\(offset.rawValue)"
        case .shiftBy: shiftBy < 0 ? "\(shiftBy)" : "+\(shiftBy)"
        case .timestamp: "@\(timestamp.rawValue)"
        case .duration: "\(durationMilliseconds)ms"
        case .unspecified: ""
        }
    }
}
