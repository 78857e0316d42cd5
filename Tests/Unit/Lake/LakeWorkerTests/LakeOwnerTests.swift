// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Foundation
import LakeWorker
import Primitives
import Testing
import WireProtocol

/// - Parameter mounts: One for each broker; nil for a broker of an earlier release.
private func brokers(_ mounts: Int64?..., files: Int64 = 7, startedAt: Int64 = 0) -> [Admin.BrokerInfo] {
    mounts.enumerated().map { index, mount in
        var broker = Admin.BrokerInfo()
        broker.nodeID = NodeID(Int32(index))
        broker.startedAt = Timestamp(startedAt)
        guard let mount else { return broker }
        broker.folder = Admin.BrokerFolder()
        broker.folder?.files = files
        broker.folder?.mount = mount
        return broker
    }
}

@Suite("The owner of a lake")
struct LakeOwnerTests {
    var owner = LakeOwner(id: "life")
    var mayDelete: Bool { owner.mayDelete(at: Timestamp(.max), graceMilliseconds: -1) }

    @Test("one broker that has not moved proves the original")
    mutating func origins() {
        #expect(owner.origin(of: brokers(1, 2)) == nil)
        owner.confirm(brokers(1, 2))
        #expect(owner.origin(of: brokers(3, 2, startedAt: 9)) == .same)
        #expect(owner.origin(of: brokers(3, 4)) == .moved)
        #expect(owner.origin(of: brokers(3, 4, files: 8)) == .copied)
        owner.confirm(brokers(nil))
        #expect(owner.origin(of: brokers(nil)) == .same)
        #expect(owner.origin(of: brokers(nil, startedAt: 9)) == .moved)
    }

    @Test("only a new claim, or a grace period that is set, ends the pause after a takeover")
    mutating func pause() {
        owner.takeOver(on: brokers(1), at: Timestamp(10))
        owner.confirm(brokers(1))
        #expect(!mayDelete)
        #expect(!owner.mayDelete(at: Timestamp(14), graceMilliseconds: 5))
        #expect(owner.mayDelete(at: Timestamp(15), graceMilliseconds: 5))
        owner.refuseClaim(askedAt: Timestamp(20))
        owner.claim(from: 5, on: brokers(1), askedAt: Timestamp(20))
        #expect(!mayDelete)
        owner.claim(from: 5, on: brokers(1), askedAt: Timestamp(21))
        owner.takeOver(on: brokers(1), at: Timestamp(22))
        #expect(mayDelete && owner.knownTokens == [5] && owner.tokens.isEmpty)
        owner.takeOver(on: brokers(2), at: Timestamp(23))
        #expect(!mayDelete)
    }

    @Test("the token in the lake stays known while the store refuses new ones")
    mutating func tokens() {
        for token in Int64(1)...500 { owner.add(token, keeping: 1) }
        #expect(owner.tokens == [1] + Array(437...500))
    }

    @Test("a stored row keeps its meaning")
    mutating func stored() throws {
        let row = """
            {"answeredAt":-1,"claimedToken":4,"folders":[{"broker":0,"files":7,"mount":1,"startedAt":0}],"id":"life",
            "pausedAt":10,"tokens":[3]}
            """
        owner = try JSONDecoder().decode(LakeOwner.self, from: Data(row.utf8))
        #expect(!mayDelete && owner.knownTokens == [3, 4] && owner.origin(of: brokers(1)) == .same)
    }
}
