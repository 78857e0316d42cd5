// SPDX-License-Identifier: Apache-2.0

import DirectoryModel
import Foundation
import Tenancy
import Testing
import Text

@Suite("the directory's stored rows")
struct DirectoryRowTests {
    @Test("the rows of version 1 are read and written whole, except for the pause after a restart")
    func samples() throws {
        let file = URL(filePath: #filePath).appending(path: "../../../../Vectors/portal/directory-1.json").standardized
        let samples = try JSONValue(parsing: Data(contentsOf: file))
        let types: [any Row.Type] = [
            DirectoryState.self, DirectoryUser.self, DirectoryGroup.self, DirectoryMember.self, GroupUpdate.self,
            DirectoryLeaver.self,
        ]
        for type in types {
            let sample = try #require(samples[type.kind])
            let row = try JSONDecoder().decode(type, from: Data(sample.text.utf8))
            guard case .object(let members) = sample else { throw CocoaError(.fileReadCorruptFile) }
            let kept = JSONValue.object(members.filter { !["pause", "pausedAt", "unverifiedSince"].contains($0.name) })
            #expect(try JSONValue(parsing: JSONEncoder().encode(row)).withSortedMembers == kept.withSortedMembers)
        }
    }
}
