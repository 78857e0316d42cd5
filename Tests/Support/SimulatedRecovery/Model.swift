// SPDX-License-Identifier: Apache-2.0

import Primitives
import SimulatedCluster

/// What clients are owed, wherever they are sent. It knows nothing of links, tiers or folders.
///
/// One rule holds: whatever a client would miss, get twice or get wrongly was named by the command that caused it.
final class Model {
    /// The groups, each of which reads every topic.
    enum Reader: String, CaseIterable {
        case subscriber = "billing"
        /// It assigns its partitions itself, and commits.
        case assigner = "audit"
        case queue = "workers"
    }

    enum Progress { case due, done(at: Nanoseconds), either }

    enum Fate {
        /// Its producer got no answer, or a command has named its loss.
        case uncertain
        case committed
        /// It was aborted, or written to a copy of the cluster.
        case void
        /// It was trimmed, or cut off with the end of its log.
        case removed
    }

    /// A record that a producer has sent.
    final class Entry {
        let number: Int
        let partition: TopicPartition
        let key: Int
        var (isTombstone, isTransactional) = (false, false)
        /// Whether its timestamp is older than a short retention.
        var isOld = false
        var offset: Offset?
        fileprivate(set) var fate = Fate.uncertain
        fileprivate(set) var changedAt: Nanoseconds = 0
        /// Whether the settings that the operator has chosen let retention or compaction remove it.
        var mayBeGone = false
        /// The site at which the operator has trimmed it.
        var trimmedAt: String?
        var progress: [Reader: Progress] = [:]
        /// The person that it is about, if the operator may erase it.
        var canary: Canary?

        fileprivate init(_ number: Int, in partition: TopicPartition, key: Int) {
            (self.number, self.partition, self.key) = (number, partition, key)
        }
    }

    /// What a `read_committed` consumer gets from a partition.
    struct View {
        let partition: TopicPartition
        var records: [(number: Int, offset: Offset)] = []
        var start = Offset.zero
        var end = Offset.zero
        var outline = LogOutline()
    }

    /// What a command has said that it may lose of a topic.
    struct Excuse {
        /// The changes from this time on may be undone, from the log's end backwards.
        var since = Nanoseconds.max
        /// The offsets that are left of each partition, if the command has stated them.
        var left: [Range<Offset>] = []
        /// The log may begin elsewhere: it lacks the records before its start, or has some that were trimmed.
        var coversHistory = false
        /// The records that a later one of their key has replaced.
        var coversOverwritten = false
        var coversAll = false

        fileprivate func undoes(_ entry: Entry) -> Bool {
            if coversAll || entry.changedAt >= since { return true }
            guard !left.isEmpty, let offset = entry.offset else { return false }
            let range = left[Int(entry.partition.partition.rawValue)]
            return offset >= (entry.fate == .removed ? range.lowerBound : range.upperBound)
        }
    }

    private let world: World
    private(set) var entries: [Entry] = []
    /// The last command that could have caused a loss, for the names of the rules.
    var suspect = "no command"

    init(world: World) { self.world = world }

    func expect(_ condition: Bool, _ rule: String, _ details: @autoclosure () -> String) {
        if !condition { world.report("after \(suspect), \(rule)", details()) }
    }

    func entries(of topic: String) -> [Entry] { entries.filter { $0.partition.topic == topic } }

    // MARK: What clients and the operator do

    func add(to partition: TopicPartition, key: Int) -> Entry {
        entries.append(Entry(entries.count, in: partition, key: key))
        return entries[entries.count - 1]
    }

    func set(_ changed: [Entry], _ fate: Fate) {
        for entry in changed {
            (entry.fate, entry.changedAt) = (fate, world.now)
            if fate == .removed { forgetProgress(of: entry) }
        }
    }

    /// Lets go of what the settings of a topic no longer keep.
    func apply(_ terms: TopicTerms, to topic: String) {
        var laterKeys: Set<[Int]> = []
        for entry in entries(of: topic).reversed() where entry.fate != .void {
            let isOverwritten = !laterKeys.insert([Int(entry.partition.partition.rawValue), entry.key]).inserted
            if !terms.keepsOverwritten, isOverwritten || entry.isTombstone { entry.mayBeGone = true }
            if !terms.keepsOld, entry.isOld, entry.fate == .committed { entry.mayBeGone = true }
        }
    }

    /// Lets one group or all get again what it has finished since `time`.
    func mayRepeat(_ topic: String, since time: Nanoseconds, only: Reader? = nil) {
        for entry in entries(of: topic) {
            for case (let reader, .done(let doneAt)) in entry.progress where doneAt >= time && only ?? reader == reader
            {
                entry.progress[reader] = .either
            }
        }
    }

    /// Lets a group miss or repeat anything of a topic.
    func excuse(_ reader: Reader, in topic: String) {
        for entry in entries(of: topic) { entry.progress[reader] = .either }
    }

    func committed(_ position: Offset, by reader: Reader, in view: View) {
        for entry in entries where entry.partition == view.partition && entry.offset ?? position < position {
            if case .done? = entry.progress[reader] { continue }
            entry.progress[reader] =
                view.records.contains { $0.number == entry.number } ? .done(at: world.now) : .either
        }
    }

    private func forgetProgress(of entry: Entry) { for reader in Reader.allCases { entry.progress[reader] = .either } }

    // MARK: The rule

    /// Checks that a view has nothing that it must not have.
    func checkShown(in view: View, but excuse: Excuse = Excuse()) {
        for (number, offset) in view.records {
            let entry = entries[number]
            let place = "record \(number) at \(offset) of \(view.partition)"
            expect(
                entry.partition == view.partition && entry.offset ?? offset == offset, "records keep their offsets",
                place)
            expect(entry.fate != .void, "no aborted or foreign record is shown", place)
            // A mirror that has not followed a trim is named by its history, unless retention explains that.
            let isKept = entry.trimmedAt != nil && (excuse.coversHistory || entry.mayBeGone)
            expect(entry.fate != .removed || isKept || excuse.undoes(entry), "no removed record is back", place)
        }
    }

    /// Checks a view.
    ///
    /// - Returns: The committed records that it lacks, each with whether it is cut off with the log's end.
    @discardableResult
    func check(_ view: View, but excuse: Excuse = Excuse()) -> [(entry: Entry, isCut: Bool)] {
        checkShown(in: view, but: excuse)
        let shown = view.records.map { entries[$0.number] }
        let last = shown.last { $0.fate != .removed }?.number ?? -1
        let lacking = entries.filter { entry in
            entry.partition == view.partition && entry.fate == .committed && !shown.contains { $0 === entry }
        }
        return lacking.map { entry in
            // A transaction whose marker is cut off is aborted, also if other records follow it.
            let isHistory = entry.offset ?? view.start < view.start
            let isCompacted =
                excuse.coversOverwritten && shown.contains { $0.key == entry.key && $0.number > entry.number }
            let isCut =
                !isHistory && excuse.undoes(entry) && (entry.number > last || entry.isTransactional && !isCompacted)
            guard !isCut, !excuse.coversAll else { return (entry, isCut) }
            let place = "record \(entry.number) at \(entry.offset, default: "?") of \(view.partition)"
            let isReplaced =
                entry.isTombstone
                || entries[entry.number...].dropFirst().contains {
                    $0.partition == entry.partition && $0.key == entry.key
                }
            let isExcused =
                entry.mayBeGone || isHistory && excuse.coversHistory || isReplaced && excuse.coversOverwritten
            expect(isExcused, "no \(entry.isOld ? "old " : isReplaced ? "overwritten " : "")record is missing", place)
            // An order hides a person's record at once, and the earlier ones of its key once a pass has found it.
            let isBeingErased = entry.canary.map { !$0.isErasedEverywhere } ?? false
            if entry.mayBeGone, !isBeingErased, let latest = shown.last(where: { $0.key == entry.key }),
                !latest.isTombstone
            {
                expect(latest.number > entry.number, "no deleted or overwritten value lives on", place)
            }
            return (entry, false)
        }
    }

    /// Checks the view of the cluster that clients use, and takes it as the truth from now on.
    ///
    /// - Returns: The records that were owed, and are lost.
    func adopt(_ view: View, but excuse: Excuse) -> [Entry] {
        let lacking = check(view, but: excuse)
        // A consumer of a copy of the log, such as a mirror, would wait for ever, or get aborted records.
        if !excuse.left.isEmpty, let offset = view.outline.misendedTransaction {
            expect(false, "each transaction has the marker of its outcome", "at \(offset) of \(view.partition)")
        }
        for (number, offset) in view.records where entries[number].fate != .committed {
            entries[number].offset = offset
            if entries[number].trimmedAt != nil { entries[number].mayBeGone = true }
            set([entries[number]], .committed)
        }
        for (entry, isCut) in lacking {
            forgetProgress(of: entry)
            let isStale = view.records.last { entries[$0.number].key == entry.key }?.number ?? .max < entry.number
            guard isCut || isStale || !entry.mayBeGone else { continue }
            set([entry], isCut && !entry.mayBeGone && !excuse.coversAll ? .removed : .uncertain)
        }
        return lacking.map(\.entry).filter { !$0.mayBeGone }
    }

    /// Checks where a consumer group would go on.
    func check(_ position: Offset, of reader: Reader, in view: View) {
        let place = "\(reader.rawValue) is at \(position) of \(view.partition)"
        expect(position <= view.end, "no group is beyond a log's end", "\(place), which ends at \(view.end)")
        for (number, offset) in view.records {
            switch entries[number].progress[reader] ?? .due {
            case .due: expect(offset >= position, "no \(reader) skips a record", "\(place), and has not had \(offset)")
            case .done: expect(offset < position, "no \(reader) gets a record twice", "\(place), and has had \(offset)")
            case .either: break
            }
        }
    }

    /// The jobs of a view that the queue must still deliver.
    func dueJobs(in view: View) -> [Entry] {
        view.records.map { entries[$0.number] }.filter {
            if case .due = $0.progress[.queue] ?? .due { !$0.mayBeGone } else { false }
        }
    }

    func delivered(_ entry: Entry) {
        let place = "record \(entry.number) at \(entry.offset, default: "?") of \(entry.partition)"
        expect(entry.fate != .void && entry.fate != .removed, "no aborted or removed job is delivered", place)
        if case .done? = entry.progress[.queue] { expect(false, "no job is delivered twice", place) }
    }
}

/// What the settings in effect for a topic keep.
struct TopicTerms: Equatable {
    var keepsOld = true
    var keepsOverwritten = true
    var isTiered = false

    func keepsAll(of other: TopicTerms) -> Bool {
        (keepsOld || !other.keepsOld) && (keepsOverwritten || !other.keepsOverwritten)
    }
}
