// SPDX-License-Identifier: Apache-2.0

/// Decides whose work runs next: the oldest piece of the owner that has used the least time. An owner with many
/// connections, or with costly records, so gets no more time than any other.
package struct FairTurns<Owner: Equatable, Work> {
    private struct Line {
        let owner: Owner
        var spent: Int64
        var waiting: [Work] = []
    }

    /// In the order of arrival, which settles ties.
    private var lines: [Line] = []
    /// What the owner of the latest turn had spent before it. A newcomer begins here, and has no credit for being idle.
    private var floor: Int64 = 0

    package init() {}

    /// - Parameter isBegun: Puts the work before the owner's other work, so that few results are half finished.
    package mutating func add(_ work: Work, of owner: Owner, isBegun: Bool = false) {
        let place = line(of: owner)
        lines[place].waiting.insert(work, at: isBegun ? 0 : lines[place].waiting.count)
    }

    package mutating func next() -> Work? {
        let waiting = lines.indices.filter { !lines[$0].waiting.isEmpty }
        guard let place = waiting.min(by: { lines[$0].spent < lines[$1].spent }) else {
            (lines, floor) = ([], 0)
            return nil
        }
        floor = lines[place].spent
        let work = lines[place].waiting.removeFirst()
        // An owner that is ahead of the others is remembered between its requests.
        lines.removeAll { [floor] in $0.waiting.isEmpty && $0.spent <= floor }
        return work
    }

    package mutating func charge(_ owner: Owner, _ time: Int64) {
        let place = line(of: owner)
        lines[place].spent += max(1, time)
    }

    package mutating func remove(of owner: Owner, where isMeant: (Work) -> Bool) {
        guard let place = lines.firstIndex(where: { $0.owner == owner }) else { return }
        lines[place].waiting.removeAll(where: isMeant)
    }

    private mutating func line(of owner: Owner) -> Int {
        if let place = lines.firstIndex(where: { $0.owner == owner }) { return place }
        lines.append(Line(owner: owner, spent: floor))
        return lines.count - 1
    }
}
