// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterControl
import ClusterSecurity
import Erasing
import FakePorts
import Metadata
import ObjectStorage
import Primitives
import Synchronization
import Testing
import WireProtocol

/// A bucket with old versions of 30 objects of the topic and one of another, which it lists four at a time.
final class VersionedBucket: ObjectStore {
    enum Behavior: CaseIterable {
        case deletes, ignoresPrefix, locks, ignoresDeletions, deniesListing, isAway
    }

    let versions: Mutex<[ObjectVersion]>
    private let behavior: Behavior
    private let objects: [String]

    init(_ behavior: Behavior, objects: [String] = []) {
        (self.behavior, self.objects) = (behavior, objects)
        let names = (10..<40).map { "topics/orders/f/\($0)" } + ["topics/orders2/f/0"]
        versions = Mutex(
            names.flatMap { [ObjectVersion(name: $0, id: "2", isMarker: true), .init(name: $0, id: "1")] })
    }

    func oldVersions(_ prefix: String, after last: String?) throws(ObjectStoreFault) -> VersionPage {
        if behavior == .isAway { throw ObjectStoreFault(.away, "no connection") }
        guard behavior != .deniesListing else { return .unlisted(reason: "it is denied", isVersioned: false) }
        let prefix = behavior == .ignoresPrefix ? "" : prefix
        let all = versions.withLock { $0 }.filter { $0.name.hasPrefix(prefix) && $0.name > last ?? "" }
        let names = Set(all.map(\.name)).sorted()
        return .versions(all.filter { names.prefix(4).contains($0.name) }, last: names.count > 4 ? names[3] : nil)
    }

    func delete(_ version: ObjectVersion) throws(ObjectStoreFault) {
        if behavior == .locks, !version.isMarker { throw ObjectStoreFault(.refused, "locked") }
        versions.withLock { all in
            #expect(
                !version.isMarker || !all.contains { $0.name == version.name && !$0.isMarker }, "an object comes back")
            if behavior != .ignoresDeletions { all.removeAll { $0 == version } }
        }
    }

    func list(_ prefix: String, after last: String?) -> [StoredObject] {
        objects.filter { $0.hasPrefix(prefix) && $0 > last ?? "" }.map { StoredObject(name: $0, byteCount: 1) }
    }

    func put(_ name: String, _ object: ChecksummedBytes) {}
    func get(_ name: String, _ range: Range<Int>?) -> SharedBytes { .empty }
    func delete(_ name: String) { Issue.record("a current object is deleted") }
    func hazards() -> [String] { [] }
}

@Suite("the verdict of a certificate", .timeLimit(.minutes(5)))
struct CertificateTests {
    private func gaps(_ erasure: Admin.ErasureDescription) -> [String] {
        erasure.verdict.checks.filter { $0.result != .passed }.map(\.name)
    }

    @Test("it says who was found, and passes although others had no records")
    func subjects() async throws {
        let erasure = try await Store().erase("ann", "bob", "cy")
        #expect(erasure.verdict.result == .passed && erasure.certificate.hasPrefix("Certificate of erasure e\n"))
        #expect(erasure.certificate.contains("records found for 1 of 3 subjects; none for numbers 2-3 of the list"))
        #expect(erasure.certificate.contains("orders: found and erased for 1; the others not found"))
    }

    @Test("records that cannot be decoded and an archive of unknown origin qualify it")
    func notLookedAt() async throws {
        let store = try Store()
        store.state.withLock { $0.unreadCount = 2 }
        try store.create("_archive.old")
        let erasure = try await store.erase("ann")
        #expect(erasure.verdict.result == .unknown && gaps(erasure) == ["archives", "undecoded:orders"])
        #expect(
            erasure.findings.map(\.unreadRecordCount) == [2]
                && erasure.certificate.hasPrefix("Certificate of erasure e: incomplete"))
    }

    @Test("old versions are deleted, or it does not pass", arguments: VersionedBucket.Behavior.allCases)
    func versions(behavior: VersionedBucket.Behavior) async throws {
        let bucket = VersionedBucket(behavior)
        let erasure = try await Store(bucket: bucket).erase("ann")
        let expected: Admin.Check.Result =
            switch behavior {
            case .deletes, .ignoresPrefix: .passed
            case .locks, .ignoresDeletions: .failed
            case .deniesListing, .isAway: .unknown
            }
        #expect(erasure.verdict.result == expected && gaps(erasure) == (expected == .passed ? [] : ["versions:orders"]))
        #expect(bucket.versions.withLock(\.count) == (expected == .passed ? 2 : 62))
        #expect(erasure.certificate.contains("old versions of objects: 30 deleted") == (expected == .passed))
        #expect(erasure.certificate.contains("FAILED") == (expected == .failed))
    }

    @Test("no deletion names an object that is in use, and a deleted one needs no marker")
    func objectInUse() async throws {
        let repeated = ObjectVersion(name: "topics/orders/f/50", id: "1")
        let bucket = VersionedBucket(.deletes, objects: [repeated.name])
        bucket.versions.withLock { $0 = [ObjectVersion(name: "topics/orders/f/5", id: "1"), repeated] }
        _ = try await Store(bucket: bucket).erase("ann")
        #expect(bucket.versions.withLock { $0 } == [repeated])
    }

    @Test("the verdict and the audit log tell of a failure")
    func failure() async throws {
        let store = try Store(bucket: VersionedBucket(.locks))
        #expect(try await store.erase("ann").verdict.result == .failed)
        #expect(store.cluster.state.withLock { $0.audit.last?.detail }?.hasSuffix("FAILED: data remains") == true)
    }

    @Test("it names each folder of the topic's name that the cluster does not know")
    func folders() async throws {
        let bucket = VersionedBucket(
            .deletes, objects: ["topics/orders/a/0/x", "topics/orders/a/1/x", "topics/orders/b/0/x"])
        #expect(gaps(try await Store(bucket: bucket).erase("ann")) == ["folder:orders/a", "folder:orders/b"])
    }

    @Test("a mirror's gaps become the source's, and a cluster below the lowest level cannot confirm")
    func confirmations() async throws {
        var request = Admin.ErasureConfirmRequest.with { ($0.clusterID, $0.link) = ("there", "dr") }
        request.erasure = try await Store(bucket: VersionedBucket(.locks)).erase("ann")
        #expect(throws: RPCError.self) { try request.fact() }
        request.readsUntaggedRecords = true
        guard case .confirmed(_, _, _, let evidence?) = try request.fact() else {
            throw RPCError(.notFound, "no evidence")
        }
        #expect(evidence.gaps.map(\.kind) == [.remains] && evidence.gaps[0].name == "link:there/dr/versions:orders")
        #expect(evidence.findings == [ErasureFinding(SubjectSet([0]), in: "orders", of: "there")])
    }

    @Test(
        "an exported order keeps its meaning: version 1 compares bytes, and version 2 decodes and keeps the list's order"
    )
    func documents() throws {
        func order(version: Int, field: String) throws -> ErasureOrder {
            let (two, one) = (String(repeating: "0", count: 31) + "2", String(repeating: "0", count: 31) + "1")
            return try ErasureDocument.order(
                in: """
                    {"version":\(version),"id":"e","subjectField":"\(field)","key":"\(one)","hashes":["\(two)","\(one)"],\
                    "topics":[{"name":"t","id":"AAAAAAAAAAAAAAAAAAAAAg","ends":[9],"lettersOf":[]}],\
                    "reference":"","orderedBy":"","orderedAt":1}
                    """)
        }
        #expect(try order(version: 1, field: "key").subjects == HashedSubjects(key: 1, hashes: [1, 2]))
        #expect(
            try order(version: 2, field: "field:a").subjects == HashedSubjects(key: 1, hashes: [2, 1], decodes: true))
        #expect(throws: RPCError.self) { try order(version: 1, field: "field:a") }
        #expect(throws: RPCError.self) { try order(version: 3, field: "key") }
        var hashed = try order(version: 2, field: "key")
        hashed.subjects = HashedSubjects(key: 1, hashes: [2, 1], decodes: true, digestHashes: [.max, 3])
        hashed.subjects?.lowercaseHashes = [5, 1]
        hashed.stampSecrets = [9]
        hashed.scopes[0].erasedKeys = [ErasedKey(.max, in: PartitionIndex(0), at: Offset(3))]
        let text = try #require(ErasureDocument(hashed)).text
        #expect(try ErasureDocument.order(in: text) == hashed)
        #expect(try ErasureDocument.order(in: text).subjects?.digestHashes == [.max, 3])
    }
}
