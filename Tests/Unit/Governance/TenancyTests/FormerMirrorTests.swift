// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import Testing

@Suite("former mirrors in a privacy request")
struct FormerMirrorTests {
    private let request = PrivacyRequest("p1", .erase, subjectCount: 1, in: ["production"], by: "ann", at: Timestamp(0))

    @Test("one counts unless nothing has marked its topic, and a later topic of the name does not clear it")
    func relevance() {
        let mirrors = ["gone", "again", "marked", "sums", "rain"].map { name in
            var mirror = FormerMirror(.init(name, inCluster: "far"), of: name, link: "dr")
            mirror.mayBePersonal = ["gone", "again"].contains(name)
            return mirror
        }
        var inventory = PrivacyInventory()
        inventory.topics = [.init("again", id: .zero), .init("marked", id: .zero)]
        (inventory.topics[1].field, inventory.derived) = ("key", ["sums"])
        let places = inventory.places(of: request, in: "production")
        let relevant = inventory.relevant(mirrors, besides: places.filter { $0.reason != .everywhere })
        #expect(relevant.map(\.origin) == ["gone", "again", "marked", "sums"])
    }

    @Test("it and its mirrors are not looked at, unless the request reads them in their own clusters")
    func places() {
        var mirror = FormerMirror(.init("m", inCluster: "far"), of: "orders", link: "dr")
        mirror.further = [.init("mm", inCluster: "farther")]
        func unread(covered: Set<String>) -> [String] {
            mirror.unreadPlaces(of: request, from: "production", covered: covered)
                .filter { $0.obstacle != nil }.map { "\($0.topic) in \($0.environment)" }
        }
        #expect(unread(covered: []) == ["m in cluster far", "mm in cluster farther"])
        #expect(unread(covered: ["farther"]) == ["m in cluster far"])
        #expect(unread(covered: ["far"]) == [])
    }
}
