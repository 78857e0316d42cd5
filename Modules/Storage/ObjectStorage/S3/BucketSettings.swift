// SPDX-License-Identifier: Apache-2.0

/// The versioning and the lifecycle rules of a bucket, as S3 answers with them. A setting is a hazard unless it is
/// understood and harmless.
package struct BucketSettings {
    /// Objects of these classes can be read without being restored first.
    private static let readableClasses: Set = [
        "STANDARD", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR",
    ]
    /// The GDPR allows a month for an erasure.
    private static let noncurrentDaysMax = 30

    private let versioning, lifecycle: XMLElements

    /// An empty document stands for a setting that the bucket does not have.
    package init(versioning: [UInt8], lifecycle: [UInt8]) {
        (self.versioning, self.lifecycle) = (XMLElements(versioning), XMLElements(lifecycle))
    }

    /// Also true after a suspension, because the versions that exist then outlast a DELETE.
    package var hasVersions: Bool { !["", "Disabled"].contains(versioning["Status"] ?? "") }

    /// S3 reports no status for a bucket on which versioning has never been switched on.
    var hasNeverHadVersions: Bool {
        versioning.isWellFormed && versioning.root == "VersioningConfiguration" && !hasVersions
    }

    /// What keeps deleted objects below `prefix`, or takes live ones away, as sentences.
    ///
    /// - Parameter old: What the store has listed of its old versions; nil if it was not asked.
    package func hazards(below prefix: String, _ old: VersionPage? = nil) -> [String] {
        // Myelin gives its objects no tags.
        let rules = lifecycle.all("Rule").filter { $0["Status"] != "Disabled" && $0.all("Tag").isEmpty }
        let covering = rules.filter { prefix.hasPrefix($0["Prefix"] ?? "") }
        let touching = rules.filter { prefix.hasPrefix($0["Prefix"] ?? "") || $0["Prefix"]?.hasPrefix(prefix) == true }
        return Self.unreadable("versioning", versioning, unless: "Versioning")
            + Self.unreadable("lifecycle rules", lifecycle, unless: "Lifecycle") + keptVersions(despite: covering, old)
            + Self.hazards(of: old)
            + touching.filter(Self.mayTakeAway).map {
                "the bucket's lifecycle rule '\($0["ID"] ?? "")' can take away objects that are still needed"
            }
    }

    /// - Parameter answer: Nil if the credentials may not read the lock.
    package static func hazards(ofLock answer: [UInt8]?) -> [String] {
        guard let answer else {
            return [
                "the bucket's object lock cannot be checked without the permission s3:GetBucketObjectLockConfiguration"
            ]
        }
        let lock = XMLElements(answer)
        guard lock["ObjectLockEnabled"] == "Enabled" else {
            return unreadable("object lock", lock, unless: "ObjectLock")
        }
        return ["the bucket has an object lock, so deleted records stay in it for as long as their versions are locked"]
    }

    private static func unreadable(_ setting: String, _ document: XMLElements, unless stem: String) -> [String] {
        let isRead = document.isWellFormed && document.root?.hasSuffix("\(stem)Configuration") == true
        guard !document.isEmpty, !isRead else { return [] }
        return ["the bucket's \(setting) cannot be checked, because the store's answer is not in the format of S3"]
    }

    private static func hazards(of old: VersionPage?) -> [String] {
        switch old {
        case .unlisted(let reason, _): ["an erasure cannot delete old versions of objects, because \(reason)"]
        case .versions(let versions, _) where !versions.allSatisfy(\.isMarker):
            [
                "the bucket has old versions of deleted objects, which keep their records until an erasure or a lifecycle rule deletes them"
            ]
        case .versions(_, _?): ["the bucket has too many objects to check them all for old versions"]
        case .versions, nil: []
        }
    }

    private func keptVersions(despite rules: [XMLElements], _ old: VersionPage?) -> [String] {
        guard hasVersions else { return [] }
        if versioning["Status"] == "Suspended", case .versions(let versions, nil) = old, versions.allSatisfy(\.isMarker)
        {
            return []
        }
        // An object has one version, so a rule that spares the newest ones, or those of some sizes, does not help.
        let limits = ["NewerNoncurrentVersions", "ObjectSizeGreaterThan", "ObjectSizeLessThan"]
        let complete = rules.filter { rule in
            rule["Status"] == "Enabled" && limits.allSatisfy { rule[$0] ?? "0" == "0" }
        }
        let days = complete.flatMap { $0.all("NoncurrentVersionExpiration") }.compactMap {
            Int($0["NoncurrentDays"] ?? "")
        }
        if let soonest = days.min(), soonest <= Self.noncurrentDaysMax { return [] }
        let versions = versioning["Status"] == "Suspended" ? "the versions from before their suspension" : "versions"
        let time = days.min().map { "for \($0) days" } ?? "forever"
        return ["the bucket keeps \(versions) \(time), so deleted records stay in it"]
    }

    /// A rule without S3's status is in another format, such as that of Google Cloud Storage.
    private static func mayTakeAway(_ rule: XMLElements) -> Bool {
        rule["Status"] != "Enabled" || rule.all("Expiration").contains { $0["Days"] != nil || $0["Date"] != nil }
            || rule.all("Transition").contains { !readableClasses.contains($0["StorageClass"] ?? "") }
    }
}
