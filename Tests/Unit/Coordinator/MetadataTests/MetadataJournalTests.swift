// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Metadata
import Primitives
import Testing

@Suite("the journal of the latest metadata changes")
struct MetadataJournalTests {
    private var image = MetadataImage()
    private var journal = MetadataJournal()

    private mutating func publish(_ records: [MetadataRecord]) throws {
        var recorder = MetadataDeltaRecorder(from: image)
        for record in records { try recorder.replay(record) }
        #expect(recorder.delta() == MetadataDelta(from: image, to: recorder.image))
        image = recorder.image
        journal.note(recorder.delta(), upTo: Offset(journal.nextOffset.rawValue + Int64(records.count)))
    }

    private mutating func grantRole(to users: [String]) throws {
        try publish(users.map { .security(.roleGranted("readers", to: .user($0))) })
    }

    @Test("it names what has changed since an offset, and nothing that it cannot know")
    mutating func names() throws {
        for user in ["ann", "bob", "eve"] { try grantRole(to: [user]) }
        #expect(journal.changes(since: Offset(1))?.principals == [.user("bob"), .user("eve")])
        #expect(journal.changes(since: Offset(3))?.principals == [])
        #expect(journal.changes(since: .zero) == nil && journal.changes(since: Offset(4)) == nil)
    }

    @Test("it forgets the oldest changes when it is full, and all at a new feature level")
    mutating func forgetting() throws {
        for user in ["ann", "bob"] { try grantRole(to: [user]) }
        try grantRole(to: (0..<MetadataJournal.nameCountMax).map { "user-\($0)" })
        #expect(journal.changes(since: Offset(1)) == nil)
        #expect(journal.changes(since: Offset(2))?.principals.count == MetadataJournal.nameCountMax)
        let before = journal.nextOffset
        try publish([.featureLevelSet(name: "myelin.metadata", level: 14)])
        #expect(journal.changes(since: before) == nil)
    }
}
