// SPDX-License-Identifier: Apache-2.0

/// A sorted set whose copies share their storage. It indexes the keys of a table, so that a listing can begin at a
/// cursor or a prefix without a look at the other keys.
public struct PersistentSortedSet<Element: Comparable> {
    /// A change of a shared set copies one run and the list of runs, so the two should be of similar length.
    private static var runCountMax: Int { 512 }

    /// The elements in ascending order. No run is empty.
    private var runs: [[Element]] = []
    private var count = 0

    public init() {}

    /// Inserts or removes an element.
    public mutating func set(_ element: Element, isMember: Bool) {
        var (run, index) = position { $0 < element }
        let wasMember = run < runs.count && runs[run][index] == element
        guard isMember != wasMember else { return }
        count += isMember ? 1 : -1
        guard isMember else {
            runs[run].remove(at: index)
            if runs[run].isEmpty { runs.remove(at: run) }
            return
        }
        if runs.isEmpty { runs.append([]) }
        if run == runs.count { (run, index) = (run - 1, runs[run - 1].count) }
        runs[run].insert(element, at: index)
        guard runs[run].count > Self.runCountMax else { return }
        let half = Self.runCountMax / 2
        runs.replaceSubrange(run...run, with: [Array(runs[run][..<half]), Array(runs[run][half...])])
    }

    /// The elements that are not below `first`, ascending.
    ///
    /// - Parameters:
    ///   - prefixes: Unless it is empty, only the elements whose names begin with one of these are included.
    ///   - name: The name of an element. The UTF-8 bytes of the names must ascend with the elements.
    /// - Complexity: O(log n) for each prefix, and O(1) for each element that the caller takes.
    public func elements(
        from first: Element?, withPrefixes prefixes: [String], name: @escaping (Element) -> String
    ) -> AnySequence<Element> {
        func isSkipped(_ element: Element) -> Bool { first.map { element < $0 } ?? false }
        guard !prefixes.isEmpty else { return elements(skipping: isSkipped) }
        var disjoint: [String] = []
        for prefix in prefixes.sorted(by: { $0.utf8.lexicographicallyPrecedes($1.utf8) }) {
            if let last = disjoint.last, prefix.utf8.starts(with: last.utf8) { continue }
            disjoint.append(prefix)
        }
        return AnySequence(
            disjoint.lazy.flatMap { prefix in
                elements { isSkipped($0) || name($0).utf8.lexicographicallyPrecedes(prefix.utf8) }
                    .lazy.prefix { name($0).utf8.starts(with: prefix.utf8) }
            })
    }

    private func elements(skipping isSkipped: (Element) -> Bool) -> AnySequence<Element> {
        let (runs, start) = (runs, position(after: isSkipped))
        return AnySequence { () -> AnyIterator<Element> in
            var (run, index) = start
            return AnyIterator {
                guard run < runs.count else { return nil }
                defer { (run, index) = index + 1 < runs[run].count ? (run, index + 1) : (run + 1, 0) }
                return runs[run][index]
            }
        }
    }

    /// The position of the first element that is not skipped. `run` is `runs.count` if there is none.
    private func position(after isSkipped: (Element) -> Bool) -> (run: Int, index: Int) {
        let run = Self.search(below: runs.count) { isSkipped(runs[$0][runs[$0].count - 1]) }
        guard run < runs.count else { return (run, 0) }
        return (run, Self.search(below: runs[run].count) { isSkipped(runs[run][$0]) })
    }

    private static func search(below count: Int, _ isSkipped: (Int) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isSkipped(middle) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension PersistentSortedSet: Equatable {
    /// The runs depend on the order of the changes, so they may differ between equal sets.
    public static func == (left: Self, right: Self) -> Bool {
        guard left.count == right.count else { return false }
        return left.runs == right.runs || left.runs.joined().elementsEqual(right.runs.joined())
    }
}

extension PersistentSortedSet: Sendable where Element: Sendable {}
