// SPDX-License-Identifier: Apache-2.0

/// Gathers answers to ListObjectVersions until they have all versions of some objects.
///
/// A page then ends between two objects, so the next one needs no version as its marker, which the caller may have
/// deleted by then.
package struct VersionListing {
    private let prefix: String
    private var old: [ObjectVersion] = []
    /// Also of current versions.
    private var names: Set<String> = []
    /// The query parameters that continue the list.
    package private(set) var markers: [String: String]

    /// - Parameter prefix: The store's, which the names of objects leave out.
    package init(below prefix: String, after last: String?) {
        (self.prefix, markers) = (prefix, last.map { ["key-marker": prefix + $0] } ?? [:])
    }

    /// Returns nil if the caller must ask again with `markers`.
    package mutating func add(_ answer: [UInt8]) throws(ObjectStoreFault) -> VersionPage? {
        let page = XMLElements(answer)
        // A server that does not know the query answers with a list of objects.
        guard page.root == "ListVersionsResult" else {
            return .unlisted(reason: "the store does not answer with a list of versions", isVersioned: false)
        }
        guard page.isWellFormed else { throw Self.malformed }
        for element in ["Version", "DeleteMarker"] {
            for entry in page.all(element) { try add(entry, isMarker: element == "DeleteMarker") }
        }
        if page["IsTruncated"] == "false" { return .versions(old, last: nil) }
        let next = ["key-marker": page["NextKeyMarker"] ?? "", "version-id-marker": page["NextVersionIdMarker"] ?? ""]
            .filter { !$0.value.isEmpty }
        guard next["key-marker"] != nil, next != markers else { throw Self.malformed }
        markers = next
        // The versions of the last object may go on in the next answer.
        let complete = names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }.dropLast()
        guard let last = complete.last else { return nil }
        let included = Set(complete)
        return .versions(old.filter { included.contains($0.name) }, last: last)
    }

    private mutating func add(_ entry: XMLElements, isMarker: Bool) throws(ObjectStoreFault) {
        guard let key = entry["Key"], key.hasPrefix(prefix), let id = entry["VersionId"], !id.isEmpty,
            let isLatest = entry["IsLatest"].flatMap({ Bool($0) })
        else { throw Self.malformed }
        let name = String(key.dropFirst(prefix.count))
        names.insert(name)
        if isMarker || !isLatest { old.append(ObjectVersion(name: name, id: id, isMarker: isMarker)) }
    }

    private static var malformed: ObjectStoreFault {
        ObjectStoreFault(.away, "the store's list of versions is malformed, or cannot be continued")
    }
}
