// SPDX-License-Identifier: Apache-2.0

import ObjectStorage
import Testing

struct VersionListingTests {
    private func entry(_ key: String, _ id: String, isLatest: Bool = false, as element: String = "Version") -> String {
        "<\(element)><Key>p/\(key)</Key><VersionId>\(id)</VersionId><IsLatest>\(isLatest)</IsLatest></\(element)>"
    }

    private func answer(_ entries: String..., next: (key: String, id: String)? = nil) -> [UInt8] {
        let markers = next.map {
            "<NextKeyMarker>p/\($0.key)</NextKeyMarker><NextVersionIdMarker>\($0.id)</NextVersionIdMarker>"
        }
        let content = "<IsTruncated>\(next != nil)</IsTruncated>\(markers ?? "")\(entries.joined())"
        return Array("<ListVersionsResult xmlns=\"x\">\(content)</ListVersionsResult>".utf8)
    }

    @Test("a page has no current version, and ends between two objects")
    func pages() throws {
        var listing = VersionListing(below: "p/", after: nil)
        let marker = entry("a", "2", isLatest: true, as: "DeleteMarker")
        #expect(try listing.add(answer(marker, next: ("a", "2"))) == nil)
        #expect(listing.markers == ["key-marker": "p/a", "version-id-marker": "2"])
        let page = try listing.add(
            answer(entry("a", "null"), entry("b", "3", isLatest: true), entry("c", "4"), next: ("c", "4")))
        #expect(
            page == .versions([.init(name: "a", id: "2", isMarker: true), .init(name: "a", id: "null")], last: "b"))
    }

    @Test("an answer that is no list of versions, or an incomplete one, never counts as an empty list")
    func strangeAnswers() throws {
        var listing = VersionListing(below: "p/", after: "a")
        let objects = try listing.add(
            Array("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>".utf8))
        #expect(objects == .unlisted(reason: "the store does not answer with a list of versions", isVersioned: false))
        for bytes in [
            Array("<ListVersionsResult></ListVersionsResult>".utf8), answer(entry("b", "")), answer(next: ("a", "")),
            answer(entry("b", "1"), entry("c", "2")).dropLast(40),
        ] {
            #expect(throws: ObjectStoreFault.self) { try listing.add(bytes) }
        }
    }

    @Test("a name is read as XML spells it, and no external entity is loaded")
    func spellings() throws {
        var listing = VersionListing(below: "p/", after: nil)
        let type = "\n<!DOCTYPE ListVersionsResult [<!ENTITY file SYSTEM \"file://\(#filePath)\">]>"
        let page = try listing.add(type.utf8 + answer(entry("a&amp;&#xfc;<![CDATA[<]]>&file;", "1")))
        #expect(page == .versions([.init(name: "a&ü<", id: "1")], last: nil))
    }

    @Test("after a suspension the check warns until the old versions are gone")
    func hazards() {
        let status = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>"
        let settings = BucketSettings(versioning: Array(status.utf8), lifecycle: [])
        #expect(settings.hazards(below: "", .empty).isEmpty)
        let old = VersionPage.versions([ObjectVersion(name: "a", id: "1")], last: nil)
        #expect(settings.hazards(below: "", old).last?.contains("has old versions") == true)
        #expect(settings.hazards(below: "", .unlisted(reason: "no", isVersioned: true)).count == 2)
        #expect(settings.hazards(below: "", .versions([], last: "a")).last?.contains("too many objects") == true)
    }
}
